/** A custom resource's definition as a client writes it, and the kind that it makes. */

import { CustomDefinition } from "@quorate/crd";
import { builtinSchema } from "@quorate/kinds";
import type { FieldError, JsonObject, KubernetesObject } from "@quorate/object";
import { textOf } from "@quorate/object";
import type { Kind, StrategyContext } from "@quorate/schema";

export const CONTEXT: StrategyContext = {
  namespace: "default",
  subresource: "",
  now: "2026-12-18T00:00:00Z",
  userName: "jane",
  userGroups: [],
  dryRun: false,
};

/** A definition of Widgets; `spec` is the schema of their spec, `more` goes into the version. */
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

/** The kind of the definition's first version. */
export function kindOf(definition: KubernetesObject): Kind {
  const read = () => structuredClone(definition);
  return new CustomDefinition(builtinSchema(), definition, read).resources[0]!.definedBy!;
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

/** Findings about a new object with this spec. */
export function findings(kind: Kind, spec: unknown): string[] {
  const { object } = kind.check(widget(structuredClone(spec)));
  kind.applyDefaults(object, CONTEXT);
  return texts(kind.strategy.validateCreate(object as unknown as KubernetesObject, CONTEXT));
}

/** Findings about an update from one spec to another. */
export function updateFindings(kind: Kind, before: unknown, after: unknown): string[] {
  const [old, next] = [before, after].map((spec) => {
    const object = widget(structuredClone(spec));
    object.metadata = { name: "a", namespace: "default", uid: "1", resourceVersion: "1" };
    return object as unknown as KubernetesObject;
  });
  return texts(kind.strategy.validateUpdate(next!, old!, CONTEXT));
}
