/** A CRD as a client writes it, and the kind that it makes. */

import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import type { FieldError, JsonObject, KubernetesObject } from "@quorate/object";
import { textOf } from "@quorate/object";
import { type Kind, parseType, SchemaRegistry, type StrategyContext, type TypeTable } from "@quorate/schema";
import tables from "@quorate/schema/types.json" with { type: "json" };
import { CompiledCrd } from "../../src/compiled-crd.ts";

function findStruct(name: string): TypeTable {
  return parseType(name, (tables.types as Record<string, string>)[name]!, findStruct);
}

/** Custom resources need the built-in structs (ObjectMeta), and no built-in kind. */
const schema = new SchemaRegistry({
  groups: [],
  kinds: tables.kinds,
  findStruct,
  kindOf: (_schema, { kind }) => {
    throw new Error(`no built-in kind is expected here: ${kind}`);
  },
});

export const CONTEXT: StrategyContext = {
  namespace: "default",
  subresource: "",
  now: "2026-12-18T00:00:00Z",
  userName: "jane",
  userGroups: [],
  gates: DEFAULT_FEATURE_GATES,
  dryRun: false,
};

/** A CRD of Widgets; `spec` is the schema of their spec, `more` goes into the version. */
export function widgets(spec: JsonObject, more: JsonObject = {}, root: JsonObject = {}): KubernetesObject {
  const openAPIV3Schema = { type: "object", properties: { spec, status: { type: "object" } }, ...root };
  const names = { plural: "widgets", singular: "widget", kind: "Widget", listKind: "WidgetList" };
  return {
    kind: "CustomResourceDefinition",
    apiVersion: "apiextensions.k8s.io/v1",
    metadata: { name: "widgets.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names,
      conversion: { strategy: "None" },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema }, ...more }],
    },
    status: { acceptedNames: names, storedVersions: ["v1"] },
  };
}

/** The kind of the CRD's first version. */
export function kindOf(crd: KubernetesObject): Kind {
  const read = () => structuredClone(crd);
  return new CompiledCrd(schema, crd, read).resources[0]!.customKind!;
}

export function widget(spec: unknown, more: JsonObject = {}): JsonObject {
  return {
    kind: "Widget",
    apiVersion: "example.com/v1",
    metadata: { name: "a", namespace: "default" },
    spec: spec as JsonObject,
    ...more,
  };
}

export function texts(errors: readonly FieldError[]): string[] {
  return errors.map(textOf);
}

/** Field errors about a new object with this spec. */
export function errorsOf(kind: Kind, spec: unknown): string[] {
  const { object } = kind.check(widget(structuredClone(spec)));
  kind.applyDefaults(object, CONTEXT);
  return texts(kind.strategy.validateCreate(object as unknown as KubernetesObject, CONTEXT));
}

/** Field errors about an update from one spec to another. */
export function updateErrors(kind: Kind, before: unknown, after: unknown): string[] {
  const [old, next] = [before, after].map((spec) => {
    const object = widget(structuredClone(spec));
    object.metadata = { name: "a", namespace: "default", uid: "1", resourceVersion: "1" };
    return object as unknown as KubernetesObject;
  });
  return texts(kind.strategy.validateUpdate(next!, old!, CONTEXT));
}
