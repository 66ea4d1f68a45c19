/** Builds CRDs for the cases of this group. */
import type { Fields } from "../../src/cases.ts";

export const text = { type: "string" };
export const int = { type: "integer" };
export const any = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
export const object = (properties: Fields, more: Fields = {}) => ({ type: "object", properties, ...more });
export const list = (items: Fields, more: Fields = {}) => ({ type: "array", items, ...more });
export const mapList = (properties: Fields, keys = ["name"]) => list(object(properties, { required: keys }), { maxItems: 10, "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": keys });
export const ruled = (schema: Fields, ...rules: (string | Fields)[]) => ({ ...schema, "x-kubernetes-validations": rules.map((rule) => (typeof rule === "string" ? { rule } : rule)) });
export const version = (name: string, openAPIV3Schema: Fields, more: Fields = {}) => ({ name, served: true, storage: name === "v1", schema: { openAPIV3Schema }, ...more });

/** A namespaced CRD; its plural is the lower-case kind with an s. */
export function crd(group: string, kind: string, versions: Fields[], spec: Fields = {}): Fields {
  const plural = `${kind.toLowerCase()}s`;
  return { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: { name: `${plural}.${group}` }, spec: { group, scope: "Namespaced", names: { plural, kind }, versions, ...spec } };
}
