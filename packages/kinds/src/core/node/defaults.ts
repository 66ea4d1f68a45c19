/** Defaults of Nodes. */
import type { JsonObject } from "@quorate/object";
import { type Defaulters, fillNil, objectAt } from "@quorate/schema";

function nodeStatus(status: JsonObject): void {
  const capacity = objectAt(status, "capacity");
  if (capacity !== undefined) fillNil(status, "allocatable", { ...capacity });
}

/** podCIDRs and podCIDR are kept in sync; podCIDR wins. */
function nodeSpec(spec: JsonObject): void {
  const ranges = Array.isArray(spec.podCIDRs) ? spec.podCIDRs : [];
  if (spec.podCIDR && ranges[0] !== spec.podCIDR) spec.podCIDRs = [spec.podCIDR];
  else if (!spec.podCIDR && ranges[0]) spec.podCIDR = ranges[0];
}

/** Defaulters by OpenAPI model name. */
export const nodeDefaults: Defaulters = {
  "io.k8s.api.core.v1.NodeSpec": nodeSpec,
  "io.k8s.api.core.v1.NodeStatus": nodeStatus,
};
