/** Defaults of Nodes. */
import { type Defaulters, fillNil } from "@quorate/schema";
import type { NodeSpec } from "@quorate/schema/api/core/v1";

/** podCIDRs and podCIDR are kept in sync; podCIDR wins. */
function nodeSpec(spec: NodeSpec): void {
  const first = spec.podCIDRs?.[0];
  if (spec.podCIDR && first !== spec.podCIDR) spec.podCIDRs = [spec.podCIDR];
  else if (first) spec.podCIDR = first;
}

/** Defaulters by OpenAPI model name. */
export const nodeDefaults: Defaulters = {
  "io.k8s.api.core.v1.NodeSpec": nodeSpec,
  "io.k8s.api.core.v1.NodeStatus": (status) => {
    if (status.capacity) fillNil(status, "allocatable", { ...status.capacity });
  },
};
