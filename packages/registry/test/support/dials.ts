/** A CRD of dials with any versions, and the stores that serve it. */

import { builtinSchema } from "@quorate/kinds";
import { type JsonObject, type KubernetesObject, parseFieldSelector } from "@quorate/object";
import type { ExecutionContext } from "ava";
import type { ConvertObjects, ListResult } from "../../src/index.ts";
import { context, openStores } from "./open-stores.ts";

export const NAMES = { plural: "dials", singular: "dial", kind: "Dial", listKind: "DialList" };
export const text = (more: JsonObject = {}): JsonObject => ({ type: "string", ...more });

export function version(name: string, spec: JsonObject, storage = false): JsonObject {
  const properties = { spec: { type: "object", default: {}, properties: spec } };
  return { name, served: true, storage, schema: { openAPIV3Schema: { type: "object", properties } } };
}

export function definition(
  versions: JsonObject[],
  conversion: JsonObject = { strategy: "None" },
): KubernetesObject {
  return {
    kind: "CustomResourceDefinition",
    apiVersion: "apiextensions.k8s.io/v1",
    metadata: { name: "dials.example.com" },
    spec: { group: "example.com", scope: "Namespaced", names: NAMES, versions, conversion },
  };
}

export async function open(t: ExecutionContext, given: KubernetesObject, convert?: ConvertObjects) {
  const schema = builtinSchema();
  const { stores, kv } = await openStores(t, { schema, ...(convert && { convert }) });
  const crds = stores.store("apiextensions.k8s.io", "customresourcedefinitions");
  const define = async (object: KubernetesObject) => {
    const { name } = await crds.create(object, context(""));
    await crds.update(
      "",
      name,
      (current) => {
        const conditions = [
          { type: "Established", status: "True" },
          { type: "NamesAccepted", status: "True" },
        ];
        current!.status = { acceptedNames: NAMES, conditions, storedVersions: ["v1"] };
        return current!;
      },
      context("", "status"),
    );
    await stores.latest();
  };
  await define(given);
  const dials = (name: string) => stores.storeOf(schema.findResource("example.com", name, "dials")!);
  const change = (next: KubernetesObject) =>
    crds.update("", "dials.example.com", (current) => ({ ...current!, spec: next.spec! }), context(""));
  return { stores, kv, dials, change, define, crds };
}

export const dial = (apiVersion: string, name: string, spec: JsonObject): KubernetesObject => ({
  kind: "Dial",
  apiVersion: `example.com/${apiVersion}`,
  metadata: { name },
  spec,
});

export const selecting = (fields: string) => ({ namespace: "ns", fieldSelector: parseFieldSelector(fields) });
export const namesOf = ({ items }: ListResult) => items.map(({ name }) => name);
