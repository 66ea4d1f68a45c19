/** Defaults of ReplicationControllers. */
import type { Defaulters } from "@quorate/schema";

/** The selector and the labels default to the template's labels. */
export const replicationControllerDefaults: Defaulters = {
  "io.k8s.api.core.v1.ReplicationController": ({ metadata, spec }) => {
    const labels = spec.template?.metadata.labels;
    if (labels === undefined) return;
    if (Object.keys(spec.selector ?? {}).length === 0) spec.selector = { ...labels };
    if (Object.keys(metadata.labels ?? {}).length === 0) metadata.labels = { ...labels };
  },
};
