/**
 * Drops the fields of disabled feature gates from a write, unless the stored object uses them: what
 * kube-apiserver's `dropDisabledFields` functions do. A stored object thus survives a change of gates, and
 * members with different gates don't undo each other's writes.
 */
import type { FeatureGateName, FeatureGates } from "@quorate/base/feature-gates";
import { type JsonObject, ownField } from "@quorate/object";
import type { KindRules, StrategyResource } from "@quorate/schema";
import type { PodTemplateSpec } from "@quorate/schema/api/core/v1";
import { dropInitContainerAnnotations } from "../core/pod/annotations.ts";
import { POD_SPEC_PATHS, TAGGED_FIELDS } from "../generated/gated-fields.ts";
import { FieldPaths } from "./field-paths.ts";
import { type Drop, UNTAGGED_FIELDS } from "./untagged-fields.ts";

type Part = "object" | "status";

const TAGGED: Readonly<Record<string, Partial<Record<FeatureGateName, readonly string[]>>>> = TAGGED_FIELDS;

/** The rules of a kind for `RuleStrategy`; none if it has no gated fields. */
export function disabledFieldRules({ group, kind }: StrategyResource): KindRules {
  const scope = group === "" ? kind : `${kind}.${group}`;
  if (![TAGGED, UNTAGGED_FIELDS, POD_SPEC_PATHS].some((table) => Object.hasOwn(table, scope))) return {};
  // A strategy belongs to one server, so this is computed once.
  let known: { gates: FeatureGates } & Record<Part, Drop<JsonObject>[]>;
  return {
    dropsAfterGeneration: scope === "ResourceSlice.resource.k8s.io",
    dropDisabledFields(next, current, { gates, subresource }) {
      if (known?.gates !== gates) {
        const object = [...dropsOf(scope, "object", gates), ...podSpecDropsOf(scope, gates)];
        known = { gates, object, status: dropsOf(scope, "status", gates) };
      }
      for (const drop of subresource === "status" ? known.status : known.object) {
        drop(next as unknown as JsonObject, current as JsonObject | undefined);
      }
    },
  };
}

function dropsOf(scope: string, part: Part, gates: FeatureGates): Drop<JsonObject>[] {
  const drops = new Map<string, Drop<JsonObject>>();
  for (const [gate, paths] of Object.entries(ownField(TAGGED, scope) ?? {})) {
    const own = paths.filter((path) => path.startsWith("status.") === (part === "status"));
    // A status may also have the gate's fields where the stored spec uses the gate.
    if (own.length > 0) drops.set(gate, dropUnlessUsed(own, part === "status" ? paths : own));
  }
  for (const [gate, drop] of Object.entries(UNTAGGED_FIELDS[scope]?.[part] ?? {})) {
    drops.set(gate, drop as Drop<JsonObject>);
  }
  return [...drops].filter(([gate]) => !gates.isEnabled(gate as FeatureGateName)).map(([, drop]) => drop);
}

function dropUnlessUsed(dropped: readonly string[], uses: readonly string[]): Drop<JsonObject> {
  const [fields, usedBy] = [new FieldPaths(dropped), new FieldPaths(uses)];
  return (next, current) => {
    if (fields.isAnySet(next) && !usedBy.isAnySet(current)) fields.deleteFrom(next);
  };
}

function podSpecDropsOf(scope: string, gates: FeatureGates): Drop<JsonObject>[] {
  const names = ownField<string>(POD_SPEC_PATHS, scope)?.split(".");
  if (names === undefined) return [];
  const drops = dropsOf("PodSpec", "object", gates);
  const toTemplate = names.slice(0, -1);
  const templateOf = (object: JsonObject | undefined) =>
    toTemplate.reduce((owner, name) => owner?.[name] as JsonObject | undefined, object) as
      | PodTemplateSpec
      | undefined;
  return [
    (next, current) => {
      const template = templateOf(next);
      if (template === undefined) return;
      for (const drop of drops) drop(template.spec, templateOf(current)?.spec);
      dropInitContainerAnnotations(template.metadata);
    },
  ];
}
