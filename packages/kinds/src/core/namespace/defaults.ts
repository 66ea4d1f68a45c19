/** Defaults of Namespaces. */
import { type Defaulters, fillZero } from "@quorate/schema";
import type { Namespace } from "@quorate/schema/api/core/v1";

/** Selectors can name a Namespace by this label. */
export function labelWithName({ metadata }: Namespace): void {
  if (metadata?.name) metadata.labels = { ...metadata.labels, "kubernetes.io/metadata.name": metadata.name };
}

/** Defaulters by OpenAPI model name. */
export const namespaceDefaults: Defaulters = {
  "io.k8s.api.core.v1.Namespace": labelWithName,
  "io.k8s.api.core.v1.NamespaceStatus": (status) => fillZero(status, "phase", "Active"),
};
