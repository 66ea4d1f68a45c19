/** Copies an API object several times faster than `structuredClone`. */
import type { JsonObject, KubernetesObject } from "./kubernetes-object.ts";
import { cloneJson } from "./patch/json-equal.ts";

/** A deep copy, except that the entries of managedFields, which are immutable, are shared. */
export function cloneObject(object: KubernetesObject): KubernetesObject {
  const { managedFields } = object.metadata;
  const rest = managedFields ? { ...object, metadata: { ...object.metadata, managedFields: [] } } : object;
  const copy = cloneJson(rest as unknown as JsonObject) as unknown as KubernetesObject;
  if (managedFields) copy.metadata.managedFields = managedFields;
  return copy;
}
