/** Defaults of Namespaces. */
import type { JsonObject } from "@quorate/object";
import { type Defaulters, fillZero, objectOrNew } from "@quorate/schema";

function namespace(object: JsonObject): void {
  const metadata = objectOrNew(object, "metadata");
  if (metadata.name) objectOrNew(metadata, "labels")["kubernetes.io/metadata.name"] = metadata.name;
}

/** Defaulters by OpenAPI model name. */
export const namespaceDefaults: Defaulters = {
  "io.k8s.api.core.v1.Namespace": namespace,
  "io.k8s.api.core.v1.NamespaceStatus": (object) => fillZero(object, "phase", "Active"),
};
