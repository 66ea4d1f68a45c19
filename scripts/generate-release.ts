/**
 * Writes the tables of one Kubernetes release from its Go modules and its kube-apiserver, and prints what
 * needs a hand: `node scripts/generate-release.ts v1.35.12 [--apiserver <path>]`. Needs Go. The output is
 * committed; docs/new-release.md describes the work that follows.
 */
import { parseArgs } from "node:util";
import { ReleaseSource } from "../bench/src/targets/release-source.ts";
import { RELEASES } from "../packages/base/src/generated/releases.ts";
import { KUBERNETES } from "../packages/base/src/kubernetes-version.ts";
import { findPrograms } from "../test/compat/src/start-kube-apiserver.ts";
import { changedRules, unknownOptions } from "./generate/release/compare-sources.ts";
import { writeSource } from "./generate/release/output.ts";
import { readBootstrapObjects } from "./generate/release/read-bootstrap-objects.ts";
import { ReleaseGates, removedWhileOff, writeGateTables } from "./generate/release/release-gates.ts";

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { apiserver: { type: "string" } },
});
if (positionals.length !== 1)
  throw new Error("usage: generate-release.ts v1.<minor>.<patch> [--apiserver <path>]");

const source = new ReleaseSource(positionals[0]!);
const sources = Object.values({ ...RELEASES, [source.minor]: source.gitVersion }).map(
  (one) => new ReleaseSource(one),
);
const defaults = sources.find(({ minor }) => minor === KUBERNETES.minor)!;
const allGates = sources.map((one) => new ReleaseGates(one, sources[0]!.minor));
const gatesOf = (of: ReleaseSource) => allGates.find(({ minor }) => minor === of.minor)!;
const others = sources.filter((one) => one !== defaults);
const programs = await findPrograms(source.gitVersion, values.apiserver);
const objects = await readBootstrapObjects(programs);

// Modules that read generated files are imported only after these are written.
writeGateTables(gatesOf(defaults), others.map(gatesOf));
const todo: string[] = [];
if (source.minor === defaults.minor) {
  const { writeDefaultRelease } = await import("./generate/release/write-default-release.ts");
  todo.push(...(await writeDefaultRelease(source, gatesOf(source), objects)));
  todo.push(...others.map(({ gitVersion }) => `if a table has changed, generate ${gitVersion} again`));
} else {
  const { writeDifferences } = await import("./generate/release/write-differences.ts");
  todo.push(...writeDifferences(source, defaults, gatesOf(source), objects));
  if (source.minor > defaults.minor) todo.push(...removedWhileOff(gatesOf(defaults), gatesOf(source)));
  // What lies between its neighbour and the default release has been seen to.
  const neighbour = sources.find(
    ({ minor }) => minor === source.minor + Math.sign(defaults.minor - source.minor),
  );
  todo.push(...changedRules(source, neighbour ?? defaults));
}
writeSource("base", "releases.ts", [
  "/** The full version that the tables of each release come from, by minor version. */",
  "export const RELEASES: Readonly<Record<number, string>> = {",
  ...sources.map(({ minor, gitVersion }) => `  ${minor}: "${gitVersion}",`),
  "};",
]);
writeSource("schema", "releases/index.ts", [
  "/** Loads the differences of each release from the default one, by minor version. */",
  "export const RELEASE_FILES: Readonly<Record<number, () => Promise<{ default: unknown }>>> = {",
  ...others.map(({ minor }) => `  ${minor}: () => import("./1.${minor}.json", { with: { type: "json" } }),`),
  "};",
]);

const { ADMISSION_PLUGINS } = await import("../packages/admission/src/plugin-names.ts");
const { SERVE_FLAG_GROUPS } = await import("../packages/server/src/flags/serve-flags.ts");
const { APISERVER_FLAG_NAMES } = await import("../packages/server/src/flags/apiserver-flags.ts");
const own = SERVE_FLAG_GROUPS.flatMap(([, rows]) => rows.map(([text]) => /--([\w-]+)/.exec(text)![1]!));
const flags = [...own, ...APISERVER_FLAG_NAMES];
todo.push(...unknownOptions(programs.apiserver, { flags, plugins: Object.keys(ADMISSION_PLUGINS) }));

const { findIgnoredGates } = await import("./tidy/feature-gates.ts");
const { readProject } = await import("./tidy/project.ts");
for (const gate of findIgnoredGates(readProject())) {
  const files = new Set(allGates.flatMap(({ consulted }) => consulted.get(gate) ?? []));
  todo.push(`no rule for the gate ${gate}, which kube-apiserver consults in ${[...files].join(", ")}`);
}
for (const line of todo) console.log(line);
