/** An object that every cluster has. */

import type { KubernetesObject } from "@quorate/object";
import type { ResourceTable } from "@quorate/schema";

/** An object and the resource that it belongs to. */
export interface BootstrapObject {
  readonly resource: ResourceTable;
  readonly object: KubernetesObject;
}
