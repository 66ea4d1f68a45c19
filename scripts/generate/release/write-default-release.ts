/** Writes the whole tables of the default release. */
import { join } from "node:path";
import type { ReleaseSource } from "../../../bench/src/targets/release-source.ts";
import type { KubernetesObject } from "../../../packages/object/src/index.ts";
import { readGatedFields } from "../gates/read-gated-fields.ts";
import { readGatedRoles } from "../gates/read-gated-roles.ts";
import { readResourceGates } from "../gates/read-resources.ts";
import { type KindTables, readKindTables } from "./kind-tables.ts";
import { generatedIn, writeJson, writeSource } from "./output.ts";
import { readValidationTags } from "./read-validation-tags.ts";
import type { ReleaseGates } from "./release-gates.ts";
import { runKindsProgram } from "./run-kinds-program.ts";

function writeAvailability(source: ReleaseSource, { versions }: KindTables): void {
  writeSource("kinds", "resource-availability.ts", [
    "/** The gate without which a resource is not served, by `<resource>.<group>`. */",
    "export const RESOURCE_GATES = {",
    ...[...readResourceGates(source)].map(([resource, gate]) => `  "${resource}": "${gate}",`),
    "} as const;",
    "",
    "/** The minor versions that introduce, deprecate and remove a resource, by `<group>/<version>`. */",
    "export const RESOURCE_LIFECYCLES: " +
      "Readonly<Record<string, Readonly<Record<string, readonly number[]>>>> = {",
    ...versions.map(({ group, version, resources }) => {
      const entries = resources.map(({ resource, lifecycle }) => `${resource}: [${lifecycle!.join(", ")}]`);
      return `  "${group}/${version}": { ${entries.join(", ")} },`;
    }),
    "};",
  ]);
}

async function writeGatedFields(source: ReleaseSource, gates: ReleaseGates): Promise<string[]> {
  // Imported late: it reads the tables that were just written.
  const { builtinSchema } = await import("../../../packages/kinds/src/builtin-schema.ts");
  const tagged = readGatedFields(source, builtinSchema({ isEnabled: () => true }), gates);
  writeSource("kinds", "gated-fields.ts", [
    "/** The paths of the fields that have a `+featureGate` tag, by kind and gate. */",
    "export const TAGGED_FIELDS = {",
    ...[...tagged.paths].flatMap(([scope, byGate]) => [
      `  "${scope}": {`,
      ...[...byGate].flatMap(([gate, paths]) => [
        `    ${gate}: [`,
        ...paths.map((path) => `      "${path}",`),
        "    ],",
      ]),
      "  },",
    ]),
    "} as const;",
    "",
    "/** Where a kind has its pod spec. */",
    "export const POD_SPEC_PATHS = {",
    ...[...tagged.podSpecs].map(([scope, path]) => `  "${scope}": "${path}",`),
    "} as const;",
  ]);
  return tagged.problems;
}

/** Resolves with what needs a hand. */
export async function writeDefaultRelease(
  source: ReleaseSource,
  gates: ReleaseGates,
  bootstrapObjects: readonly KubernetesObject[],
): Promise<string[]> {
  runKindsProgram(source, generatedIn("schema"), join(generatedIn("kinds"), "../../test/fixtures"));
  const tables = readKindTables(source, generatedIn("schema"));
  writeAvailability(source, tables);
  writeJson("schema", "validation-tags.json", readValidationTags(source, tables));
  writeJson("controllers", "bootstrap-objects.json", bootstrapObjects);
  writeJson("controllers", "gated-roles.json", readGatedRoles(source, gates.settable));
  await import("../../generate-api-types.ts");
  return writeGatedFields(source, gates);
}
