/**
 * Runs several test files in one AVA process, one after the other. Within a file all is as AVA does it: the
 * hooks, the serial tests, then the others at once. A printed duration includes the wait for earlier files.
 */
import { registerHooks } from "node:module";
import { basename } from "node:path";
import { pathToFileURL } from "node:url";
import test from "ava";
import { declared } from "./declare.mjs";

const DECLARE = new URL("declare.mjs", import.meta.url).href;

/** Declares a test that starts after `turn`; resolves when it and its teardowns have ended. */
function declareAfter(turn, title, run) {
  const { promise, resolve } = Promise.withResolvers();
  test(title, async (t) => {
    // Teardowns run in reverse order, so this one is the last.
    t.teardown(resolve);
    await turn;
    await run(t);
  });
  return promise;
}

/** Declares the tests of a file, to start after `start`; resolves when its last hook has ended. */
function declareFile(start, name, declarations) {
  const byType = Object.groupBy(declarations, ({ type }) => type);
  const { skip = [], serial = [], concurrent = [], before = [], beforeEach = [], after = [] } = byType;
  const runHooks = (hooks, t) => Promise.all(hooks.map(({ run }) => run(t)));
  let context;
  let turn = start;
  const declare = ({ title, run }) =>
    declareAfter(turn, `${name} › ${title}`, async (t) => {
      // The first test lends its assertions to the hooks.
      context ??= runHooks(before, t).then(() => t.context);
      t.context = { ...(await context) };
      await runHooks(beforeEach, t);
      await run(t);
    });
  for (const { title, run } of skip) test.skip(`${name} › ${title}`, run);
  for (const one of serial) turn = declare(one);
  const ended = Promise.all([turn, ...concurrent.map(declare)]).then(() => runHooks(after));
  test.after.always(name, () => ended);
  return ended.catch(() => "reported by the hook");
}

/** What a test file may be tempted to replace while it loads. Every other file of the group would see it. */
const sharedState = () => [Date, Date.now, performance.now, setTimeout, setInterval, process.env["PATH"]];

export async function runFiles(paths) {
  registerHooks({
    resolve: (specifier, context, next) =>
      specifier === "ava" ? { url: DECLARE, shortCircuit: true } : next(specifier, context),
  });
  const files = new Map();
  for (const path of paths) {
    const before = sharedState();
    await import(pathToFileURL(path).href);
    if (sharedState().some((value, at) => value !== before[at]))
      throw new Error(`${path} replaces a clock or the PATH: add "// Runs in its own process: REASON"`);
    if (declared.length === 0) throw new Error(`${path} has no tests`);
    files.set(path, declared.splice(0));
  }
  let start = Promise.resolve();
  for (const [path, declarations] of files)
    start = declareFile(start, basename(path, ".test.ts"), declarations);
}
