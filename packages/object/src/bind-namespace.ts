/** Checks an object's namespace against that of its request. */
import type { KubernetesObject } from "./kubernetes-object.ts";
import { badRequest } from "./statuses.ts";

/** Puts the object into `namespace` ("": into none). Throws a 400 where it names another. */
export function bindNamespace({ metadata }: KubernetesObject, namespace: string): void {
  if (namespace === "") delete metadata.namespace;
  else if (!metadata.namespace) metadata.namespace = namespace;
  else if (metadata.namespace !== namespace) {
    throw badRequest("the namespace of the provided object does not match the namespace sent on the request");
  }
}
