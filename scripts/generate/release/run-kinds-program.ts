/** Runs the Go program in `../kinds` with the modules of one release. */
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ReleaseSource } from "../../../bench/src/targets/release-source.ts";
import { typesPackage } from "../gates/read-resources.ts";

const PROGRAM = join(import.meta.dirname, "../kinds");
/** They import most of kube-apiserver, and only the default release has fixtures. */
const FOR_FIXTURES = ["fixtures.go", "fill.go", "cases.jsonl"];
/** Versions that kube-apiserver calls or is called with, besides those that it serves. */
const NOT_SERVED = ["core/v1", "admission/v1", "apidiscovery/v2", "imagepolicy/v1alpha1"];

/** The Go file that registers the types of every API version of the release. */
function schemeSource(source: ReleaseSource): string {
  const file = join(source.directory("k8s.io/kubernetes"), "api/discovery/apis.json");
  const groups: { name: string; versions: { version: string }[] }[] = JSON.parse(
    readFileSync(file, "utf8"),
  ).groups;
  const packages = [
    ...NOT_SERVED.map((folder) => `k8s.io/api/${folder}`),
    ...groups.flatMap(({ name, versions }) =>
      versions.map(({ version }) => typesPackage(source, { group: name, version }).join("/")),
    ),
  ];
  return [
    "package main",
    'import "k8s.io/apimachinery/pkg/runtime"',
    ...packages.map((path, index) => `import api${index} "${path}"`),
    "func newScheme() *runtime.Scheme {",
    "scheme := runtime.NewScheme()",
    ...packages.map((_, index) => `check(api${index}.AddToScheme(scheme))`),
    "return scheme",
    "}",
  ].join("\n");
}

/** Writes types.json, descriptions.json, metadata-texts.json and resources.json into `tables`. */
export function runKindsProgram(source: ReleaseSource, tables: string, fixtures?: string): void {
  const folder = join(source.folder, "kinds");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(tables, { recursive: true });
  for (const name of readdirSync(PROGRAM)) {
    if (fixtures || !FOR_FIXTURES.includes(name)) cpSync(join(PROGRAM, name), join(folder, name));
  }
  writeFileSync(join(folder, "scheme.go"), schemeSource(source));
  const kubernetes = source.directory("k8s.io/kubernetes");
  source.go("run", "./kinds", kubernetes, String(source.minor), tables, ...(fixtures ? [fixtures] : []));
}
