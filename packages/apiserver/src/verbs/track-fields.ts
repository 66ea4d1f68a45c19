/** The managed fields of a write; of a large one in steps, between which other requests run. */
import type { JsonObject, KubernetesObject } from "@quorate/object";
import { FieldTracking, type FieldWriter } from "@quorate/schema";
import type { ResourceRequest } from "../resource-request.ts";

/** See `FieldTracking.update`. */
export function trackUpdate(
  { fields, exchange: { pacer } }: ResourceRequest,
  live: KubernetesObject | undefined,
  next: KubernetesObject,
  writer: FieldWriter,
): void | Promise<void> {
  if (pacer.isLarge && fields instanceof FieldTracking)
    return pacer.run(fields.updateSteps(live, next, writer));
  return fields.update(live, next, writer);
}

/** See `FieldTracking.apply`. */
export function trackApply(
  { fields, exchange: { pacer } }: ResourceRequest,
  live: KubernetesObject | undefined,
  config: JsonObject,
  { force, ...writer }: FieldWriter & { readonly force: boolean },
): KubernetesObject | Promise<KubernetesObject> {
  if (pacer.isLarge && fields instanceof FieldTracking)
    return pacer.run(fields.applySteps(live, config, writer, force));
  return fields.apply(live, config, writer, force);
}
