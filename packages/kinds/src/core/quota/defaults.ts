/** Defaults of LimitRanges. */
import type { Defaulters } from "@quorate/schema";
import type { LimitRangeItem } from "@quorate/schema/api/core/v1";

/** Container limits: max gives the default, the default gives the default request, min fills the rest. */
function limitRangeItem(item: LimitRangeItem): void {
  if (item.type !== "Container") return;
  const limits = { ...item.max, ...item.default };
  const requests = { ...item.min, ...limits, ...item.defaultRequest };
  if (Object.keys(limits).length > 0) item.default = limits;
  if (Object.keys(requests).length > 0) item.defaultRequest = requests;
}

/** Defaulters by OpenAPI model name. */
export const quotaDefaults: Defaulters = {
  "io.k8s.api.core.v1.LimitRangeItem": limitRangeItem,
};
