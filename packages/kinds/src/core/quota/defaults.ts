/** Defaults of ResourceQuotas and LimitRanges. */
import type { JsonObject } from "@quorate/object";
import { type Defaulters, objectAt } from "@quorate/schema";

/** Container limits: max gives the default, the default gives the default request, min fills the rest. */
function limitRangeItem(item: JsonObject): void {
  if (item.type !== "Container") return;
  const limits = { ...objectAt(item, "max"), ...objectAt(item, "default") };
  const requests = { ...objectAt(item, "min"), ...limits, ...objectAt(item, "defaultRequest") };
  if (Object.keys(limits).length > 0) item.default = limits;
  if (Object.keys(requests).length > 0) item.defaultRequest = requests;
}

/** Defaulters by OpenAPI model name. */
export const quotaDefaults: Defaulters = {
  "io.k8s.api.core.v1.LimitRangeItem": limitRangeItem,
};
