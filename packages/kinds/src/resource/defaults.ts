/** Defaults of the kinds of Dynamic Resource Allocation (DRA). */
import type { JsonObject } from "@quorate/object";
import { type Defaulter, type Defaulters, type DefaultsContext, fillNil, fillZero } from "@quorate/schema";

function deviceRequest(request: JsonObject): void {
  fillZero(request, "allocationMode", "ExactCount");
  if (request.allocationMode === "ExactCount") fillZero(request, "count", 1);
}

function deviceTaint(taint: JsonObject, context: DefaultsContext): void {
  fillNil(taint, "timeAdded", context.now);
}

function ofResource(version: string): Record<string, Defaulter> {
  const prefix = `io.k8s.api.resource.${version}.`;
  return {
    [`${prefix}ExactDeviceRequest`]: deviceRequest,
    [`${prefix}DeviceSubRequest`]: deviceRequest,
    [`${prefix}DeviceTaint`]: deviceTaint,
  };
}

/** Defaulters by OpenAPI model name. */
export const resourceDefaults: Defaulters = {
  ...ofResource("v1"),
  ...ofResource("v1beta2"),
  ...ofResource("v1beta1"),
  ...ofResource("v1alpha3"),
  "io.k8s.api.resource.v1alpha3.ResourcePoolStatusRequestSpec": (object) => fillNil(object, "limit", 100),
};
