/** Finds the paths of the fields that Kubernetes' types mark with a `+featureGate` tag. */
import { globSync, readFileSync } from "node:fs";
import type { ReleaseSource } from "../../../bench/src/targets/release-source.ts";
import type { TypeTable, ValueTable } from "../../../packages/schema/src/kind.ts";
import type { SchemaRegistry } from "../../../packages/schema/src/schema-registry.ts";
import type { ReleaseGates } from "../release/release-gates.ts";
import { typesDirectory } from "./read-resources.ts";

const POD_SPEC = "io.k8s.api.core.v1.PodSpec";
/** Tags whose gate has another name in kube-apiserver. */
const RENAMED: Readonly<Record<string, string>> = { PodCertificateProjection: "PodCertificateRequest" };
/** Tags whose gate was removed after it became GA. */
const REMOVED = new Set(["CSIStorageCapacity"]);
/** Tagged fields that kube-apiserver keeps even where their gate is off. */
const NEVER_DROPPED = new Set([
  "AllocationResult.allocationTimestamp",
  "ContainerStatus.stopSignal",
  "CustomResourceDefinitionCondition.observedGeneration",
  "CustomResourceDefinitionStatus.observedGeneration",
  "DeviceRequestAllocationResult.tolerations",
  "SeccompProfile.oci",
]);
/** Claim templates in pods and StatefulSets keep their gated fields; the claims made from them lose them. */
const NOT_ENTERED = new Set(["PersistentVolumeClaimTemplate.spec", "StatefulSetSpec.volumeClaimTemplates"]);

/** The tagged fields of the stored kinds. */
export interface TaggedFields {
  /** Paths by gate, by `<Kind>.<group>`; those inside a pod spec under `PodSpec`. */
  readonly paths: Map<string, Map<string, string[]>>;
  /** Where the pod spec is, by `<Kind>.<group>`. */
  readonly podSpecs: Map<string, string>;
  readonly problems: string[];
}

/** The gates of each tagged field, by `<model name>.<JSON name>`. */
function readTags(source: ReleaseSource, schema: SchemaRegistry): Map<string, string[]> {
  const tags = new Map<string, string[]>();
  for (const { group, versions } of schema.groups()) {
    for (const { version, resources } of versions) {
      const prefix = schema.typeOf(resources[0]!).name.replace(/\w+$/, "");
      for (const file of globSync(`${typesDirectory(source, { group, version })}/types*.go`)) {
        const structs = readFileSync(file, "utf8").matchAll(/^type (\w+) struct \{\n([\s\S]*?)^\}/gm);
        for (const [, struct, body] of structs) {
          const type = struct === "EphemeralContainerCommon" ? "EphemeralContainer" : struct;
          const fields = body!.matchAll(/\+featureGate=(\S+)(?:\n\s*\/\/.*)*\s*\w.*json:"(\w+)/g);
          for (const [, gates, field] of fields) {
            tags.set(
              `${prefix}${type}.${field}`,
              gates!.split(",").map((gate) => RENAMED[gate] ?? gate),
            );
          }
        }
      }
    }
  }
  return tags;
}

/** A path has `[]` after a list and `*` for the values of a map: `devices[].capacity.*.requestPolicy`. */
export function readGatedFields(
  source: ReleaseSource,
  schema: SchemaRegistry,
  { settable, specs }: ReleaseGates,
): TaggedFields {
  const canBeSet = (gate: string) => settable.includes(gate);
  const tags = readTags(source, schema);
  const found: TaggedFields = { paths: new Map(), podSpecs: new Map(), problems: [] };
  for (const [field, gates] of tags) {
    for (const gate of gates.filter((name) => !specs.has(name) && !REMOVED.has(name))) {
      found.problems.push(`no rule for the field ${field}: its tag names ${gate}, which is not a gate`);
    }
  }

  function visitValue(scope: string, value: ValueTable, path: string, above: readonly string[]): void {
    if (value.elem) visitValue(scope, value.elem, `${path}${value.type === "list" ? "[]" : ".*"}`, above);
    else if (value.ref === POD_SPEC) found.podSpecs.set(scope, path);
    else if (value.type === "struct" && !above.includes(value.ref!))
      visit(scope, schema.resolve(value.ref!), `${path}.`, above);
  }

  function visit(scope: string, type: TypeTable, prefix: string, above: readonly string[]): void {
    for (const { name, value } of type.fields) {
      const field = `${type.name.split(".").at(-1)}.${name}`;
      if (NEVER_DROPPED.has(field) || NOT_ENTERED.has(field)) continue;
      for (const gate of tags.get(`${type.name}.${name}`)?.filter(canBeSet) ?? []) {
        const byGate = found.paths.get(scope) ?? new Map<string, string[]>();
        found.paths.set(scope, byGate.set(gate, [...(byGate.get(gate) ?? []), prefix + name]));
      }
      visitValue(scope, value, prefix + name, [...above, type.name]);
    }
  }

  visit("PodSpec", schema.resolve(POD_SPEC), "", []);
  for (const resource of schema.resources()) {
    const { group, version, kind, storage } = resource;
    if (storage.group !== group || storage.version !== version) continue;
    visit(group ? `${kind}.${group}` : kind, schema.typeOf(resource), "", []);
  }
  return found;
}
