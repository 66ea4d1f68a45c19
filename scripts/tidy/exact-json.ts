/**
 * Code that can see an API object reads and writes JSON with `parseJson` and `objectJson` of `object`:
 * `JSON.parse` rounds a large int64, and `JSON.stringify` throws on it. `structuredClone` keeps it.
 */
import type { Project } from "./project.ts";

const SEES_OBJECTS = [
  ..."object codec cel schema crd kinds openapi registry admission audit webhook".split(" "),
  ..."client controllers simulated-nodes testing".split(" "),
].map((name) => `packages/${name}/src/`);
const FOLDERS = [
  ...SEES_OBJECTS,
  ..."aggregation body cbor response verbs".split(" ").map((name) => `packages/apiserver/src/${name}/`),
  "packages/apiserver/src/endpoints/openapi-routes.ts",
  "packages/quorate/src/commands/history/",
];
const IMPLEMENTATIONS = ["packages/object/src/parse-json.ts", "packages/object/src/object-json.ts"];

/** Also Node's two other ways to `JSON.parse`. */
const INEXACT = /(?<!`)\bJSON\.(?:parse|stringify)\b|\bjson\b[^;\n]*"node:stream\/consumers"|\.json\(\)/;

/** Calls of `JSON.parse` and `JSON.stringify` where an API object may pass. */
export function findInexactJson(project: Project): string[] {
  return project.sources
    .filter(
      ({ path }) => FOLDERS.some((folder) => path.startsWith(folder)) && !IMPLEMENTATIONS.includes(path),
    )
    .filter(({ text }) => INEXACT.test(text))
    .map(({ path }) => `${path}: use parseJson and objectJson of @quorate/object, which keep all of int64`);
}
