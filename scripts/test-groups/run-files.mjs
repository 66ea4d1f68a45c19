/**
 * Runs several test files in one AVA process, one after the other. Within a file all is as AVA does it: the
 * serial tests first, then the others at once. A printed duration includes the wait for the files before.
 */
import { registerHooks } from "node:module";
import { basename } from "node:path";
import { pathToFileURL } from "node:url";
import test from "ava";
import { declared } from "./declare.mjs";

const DECLARE = new URL("declare.mjs", import.meta.url).href;

/** Declares tests that start once `before` has resolved; resolves when they and their teardowns have ended. */
function declareAfter(before, name, tests) {
  const ends = tests.map(({ title, run }) => {
    const { promise, resolve } = Promise.withResolvers();
    test(`${name} › ${title}`, async (t) => {
      // Teardowns run in reverse order, so this one is the last.
      t.teardown(resolve);
      await before;
      await run(t);
    });
    return promise;
  });
  return Promise.all([before, ...ends]);
}

export async function runFiles(paths) {
  registerHooks({
    resolve: (specifier, context, next) =>
      specifier === "ava" ? { url: DECLARE, shortCircuit: true } : next(specifier, context),
  });
  const files = [];
  for (const path of paths) {
    await import(pathToFileURL(path).href);
    if (declared.length === 0) throw new Error(`${path} has no tests`);
    files.push({ name: basename(path, ".test.ts"), tests: declared.splice(0) });
  }

  let before = Promise.resolve();
  for (const { name, tests } of files) {
    const { skip = [], serial = [], concurrent = [] } = Object.groupBy(tests, ({ mode }) => mode);
    for (const { title, run } of skip) test.skip(`${name} › ${title}`, run);
    for (const one of serial) before = declareAfter(before, name, [one]);
    before = declareAfter(before, name, concurrent);
  }
}
