/** Defaults of ReplicationControllers. */
import type { JsonObject } from "@quorate/object";
import { type Defaulters, isEmptyAt, objectAt, objectOrNew } from "@quorate/schema";

function replicationController(object: JsonObject): void {
  const spec = objectOrNew(object, "spec");
  const template = objectAt(spec, "template");
  const labels = template && objectAt(objectAt(template, "metadata") ?? {}, "labels");
  if (labels === undefined) return;
  if (isEmptyAt(spec, "selector")) spec.selector = { ...labels };
  const metadata = objectOrNew(object, "metadata");
  if (isEmptyAt(metadata, "labels")) metadata.labels = { ...labels };
}

/** Defaulters by OpenAPI model name. */
export const replicationControllerDefaults: Defaulters = {
  "io.k8s.api.core.v1.ReplicationController": replicationController,
};
