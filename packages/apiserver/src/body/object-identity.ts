/**
 * Checks the name and namespace in a body against those in the URL: a body may leave the namespace out,
 * anything that contradicts is a 400.
 */
import { badRequest, type KubernetesObject } from "@quorate/object";
import type { ResourceTable } from "@quorate/schema";

/** For updates: the name is required, the namespace may be left out. */
export function bindIdentity(
  object: KubernetesObject,
  resource: ResourceTable,
  namespace: string,
  name: string,
): void {
  const { metadata } = object;
  requireName(object, name);
  if (!resource.namespaced) delete metadata.namespace;
  else if (!metadata.namespace) metadata.namespace = namespace;
  else if (metadata.namespace !== namespace) {
    throw badRequest("the namespace of the provided object does not match the namespace sent on the request");
  }
}

/** Throws a 400 where the object has another name than the URL. */
export function requireName(object: KubernetesObject, name: string): void {
  const given = object.metadata.name ?? "";
  if (given === name) return;
  if (given === "") {
    throw badRequest(
      `the name of the object (${name} based on URL) was undeterminable: name must be provided`,
    );
  }
  throw badRequest(`the name of the object (${given}) does not match the name on the URL (${name})`);
}
