import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "ava";
import { API_TYPES_FOLDER, apiTypeFiles } from "../generate/api-types.ts";
import { checkArrows } from "./arrows.ts";
import { findCycles } from "./cycles.ts";
import { findDeadFiles } from "./dead-files.ts";
import { findInexactJson } from "./exact-json.ts";
import { checkFeatureGates } from "./feature-gates.ts";
import { findLeaks } from "./leaks.ts";
import { checkLinks } from "./links.ts";
import { findMissingParts } from "./lock-file.ts";
import { checkLookupTables, plainTablesIn } from "./lookup-tables.ts";
import { checkNames } from "./names.ts";
import { checkPackages } from "./packages.ts";
import { ROOT, readProject } from "./project.ts";
import { bannedNamesIn, checkPurity } from "./purity.ts";
import { checkSizes } from "./sizes.ts";
import { findUnusedDependencies } from "./unused-dependencies.ts";
import { findUnusedExports } from "./unused-exports.ts";

const project = readProject();

test("packages import only along the arrows, and libraries only at their places", (t) => {
  t.deepEqual(checkArrows(project), []);
});

test("no files import each other in a cycle, not even for types", (t) => {
  t.deepEqual(findCycles(project), []);
});

test("pure packages use no clock, timer, random source, I/O or process", (t) => {
  t.deepEqual(checkPurity(project), []);
});

test("the purity rule sees uses and leaves names alone that only look like them", (t) => {
  t.deepEqual(bannedNamesIn("const a = Date.now() + Math.random(); setTimeout(() => a);"), [
    "Date.now",
    "Math.random",
    "setTimeout",
  ]);
  t.deepEqual(bannedNamesIn("new Date(); process.exit(); globalThis.fetch"), [
    "new Date()",
    "process",
    "globalThis.fetch",
  ]);
  t.deepEqual(
    bannedNamesIn("interface Port { process(): void }; port.process({ fetch: 1 }); new Date(0);"),
    [],
  );
});

test("tables with string keys have no prototype", (t) => {
  t.deepEqual(checkLookupTables(project), []);
  const declared = (name: string, value: string) => `const ${name}: Readonly<Record<string, 1>> = ${value};`;
  t.deepEqual(plainTablesIn(`export ${declared("A", "{ a: 1 }")}${declared("B", "lookupTable({})")}`), ["A"]);
});

test("JSON that may hold an API object keeps all of int64", (t) => {
  t.deepEqual(findInexactJson(project), []);
});

test("every gate that kube-apiserver consults is honoured, or documented as a limit", (t) => {
  t.deepEqual(checkFeatureGates(project), []);
});

test("every file is reached from an entry point", (t) => {
  t.deepEqual(findDeadFiles(project), []);
});

test("files are named in kebab-case after what they hold", (t) => {
  t.deepEqual(checkNames(project), []);
});

test("links in the documents lead somewhere", (t) => {
  t.deepEqual(checkLinks(project), []);
});

test("no file names a machine's path or a registry, and none is left unfinished", (t) => {
  t.deepEqual(findLeaks(project), []);
});

test("the lock file has the packages of every platform", (t) => {
  t.deepEqual(findMissingParts(new URL("../../package-lock.json", import.meta.url)), []);
});

test("every package is licensed and pins its dependencies", (t) => {
  t.deepEqual(checkPackages(project), []);
});

test("every dependency is imported", (t) => {
  t.deepEqual(findUnusedDependencies(project), []);
});

test("what a file exports is used by another", (t) => {
  t.deepEqual(findUnusedExports(project), []);
});

test("files, lines and silence only shrink", (t) => {
  t.deepEqual(checkSizes(project), []);
});

test("the generated API types match the kind tables", (t) => {
  const stale = [...apiTypeFiles()]
    .filter(([path, text]) => readFileSync(join(ROOT, API_TYPES_FOLDER, path), "utf8") !== text)
    .map(([path]) => path);
  t.deepEqual(stale, [], "run node scripts/generate-api-types.ts");
});
