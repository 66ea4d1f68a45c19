/**
 * Drops the fields of disabled feature gates from a write, unless the stored object uses them: what
 * kube-apiserver's `dropDisabledFields` functions do. A stored object thus survives a change of gates, and
 * members with different gates don't undo each other's writes.
 */
import type { FeatureGateName, FeatureGates } from "@quorate/base/feature-gates";
import { type JsonObject, ownField } from "@quorate/object";
import type { KindRules, ReleaseDifferences, StrategyResource } from "@quorate/schema";
import type { PodTemplateSpec } from "@quorate/schema/api/core/v1";
import { dropInitContainerAnnotations } from "../core/pod/annotations.ts";
import { POD_SPEC_PATHS, TAGGED_FIELDS } from "../generated/gated-fields.ts";
import { FieldPaths } from "./field-paths.ts";
import { type Drop, UNTAGGED_FIELDS } from "./untagged-fields.ts";

type Part = "object" | "status";

type TaggedFields = ReleaseDifferences["gatedFields"];

/**
 * The rules of a kind for `RuleStrategy`; none if it has no gated fields. `more`: those of another release.
 */
export function disabledFieldRules({ group, kind }: StrategyResource, more: TaggedFields = {}): KindRules {
  const scope = group === "" ? kind : `${kind}.${group}`;
  if (![TAGGED_FIELDS, more, UNTAGGED_FIELDS, POD_SPEC_PATHS].some((table) => Object.hasOwn(table, scope)))
    return {};
  // A strategy belongs to one server, so this is computed once.
  let known: { gates: FeatureGates } & Record<Part, Drop<JsonObject>[]>;
  return {
    dropsAfterGeneration: scope === "ResourceSlice.resource.k8s.io",
    dropDisabledFields(next, current, { gates, subresource }) {
      if (known?.gates !== gates) {
        const object = [...dropsOf(scope, "object", gates, more), ...podSpecDropsOf(scope, gates, more)];
        known = { gates, object, status: dropsOf(scope, "status", gates, more) };
      }
      for (const drop of subresource === "status" ? known.status : known.object) {
        drop(next as unknown as JsonObject, current as JsonObject | undefined);
      }
    },
  };
}

/** What releases without `ClaimDropsRevised` leave in claims and their templates. */
const KEPT_IN_CLAIMS = /\.(tolerations|distinctAttribute)$/;

function taggedPaths(scope: string, gates: FeatureGates, more: TaggedFields): TaggedFields[string] {
  const paths = { ...ownField<TaggedFields[string]>(TAGGED_FIELDS, scope) };
  for (const [gate, added] of Object.entries(ownField(more, scope) ?? {})) {
    paths[gate] = [...(paths[gate] ?? []), ...added];
  }
  if (!scope.startsWith("ResourceClaim") || gates.hasChange("ClaimDropsRevised")) return paths;
  for (const [gate, all] of Object.entries(paths)) {
    const isOfBinding = all.some((path) => path.endsWith(".bindingConditions"));
    const kept = all.filter((path) => !KEPT_IN_CLAIMS.test(path));
    paths[gate] = isOfBinding ? [...kept, "status.allocation.allocationTimestamp"] : kept;
  }
  return paths;
}

function dropsOf(scope: string, part: Part, gates: FeatureGates, more: TaggedFields): Drop<JsonObject>[] {
  const isOff = ([gate]: [string, unknown]) => !gates.isEnabled(gate as FeatureGateName);
  const untagged = UNTAGGED_FIELDS[scope]?.[part] ?? {};
  const tagged = Object.entries(taggedPaths(scope, gates, more))
    .filter((entry) => isOff(entry) && !Object.hasOwn(untagged, entry[0]))
    .map(([, paths]) => {
      const own = paths.filter((path) => path.startsWith("status.") === (part === "status"));
      // A status may also have the gate's fields where the stored spec uses the gate.
      return { own, fields: new FieldPaths(own), uses: new FieldPaths(part === "status" ? paths : own) };
    });
  // Nearly every object has none of the fields, which one walk shows for all gates.
  const all = new FieldPaths(tagged.flatMap(({ own }) => own));
  const dropTagged: Drop<JsonObject> = (next, current) => {
    if (!all.isAnySet(next)) return;
    for (const { fields, uses } of tagged) if (!uses.isAnySet(current)) fields.deleteFrom(next);
  };
  return [
    dropTagged,
    ...Object.entries(untagged)
      .filter(isOff)
      .map(([, drop]) => drop as Drop<JsonObject>),
  ];
}

function podSpecDropsOf(scope: string, gates: FeatureGates, more: TaggedFields): Drop<JsonObject>[] {
  const names = ownField<string>(POD_SPEC_PATHS, scope)?.split(".");
  if (names === undefined) return [];
  const drops = dropsOf("PodSpec", "object", gates, more);
  const toTemplate = names.slice(0, -1);
  const templateOf = (object: JsonObject | undefined) =>
    toTemplate.reduce((owner, name) => owner?.[name] as JsonObject | undefined, object) as
      | PodTemplateSpec
      | undefined;
  return [
    (next, current) => {
      const template = templateOf(next);
      if (template === undefined) return;
      const oldSpec = templateOf(current)?.spec;
      for (const drop of drops) drop(template.spec, oldSpec);
      dropInitContainerAnnotations(template.metadata);
    },
  ];
}
