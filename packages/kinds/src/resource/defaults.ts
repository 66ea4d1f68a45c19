/** Defaults of the kinds of Dynamic Resource Allocation (DRA). */
import { type Defaulter, type Defaulters, fillNil, fillZero } from "@quorate/schema";
import type { DeviceTaint, ExactDeviceRequest } from "@quorate/schema/api/resource/v1";

function deviceRequest(request: Pick<ExactDeviceRequest, "allocationMode" | "count">): void {
  fillZero(request, "allocationMode", "ExactCount");
  if (request.allocationMode === "ExactCount") fillZero(request, "count", 1);
}

const deviceTaint: Defaulter<DeviceTaint> = (taint, { now }) => fillNil(taint, "timeAdded", now);

/** Defaulters by OpenAPI model name. */
export const resourceDefaults: Defaulters = {
  "io.k8s.api.resource.v1.ExactDeviceRequest": deviceRequest,
  "io.k8s.api.resource.v1.DeviceSubRequest": deviceRequest,
  "io.k8s.api.resource.v1.DeviceTaint": deviceTaint,
  "io.k8s.api.resource.v1beta2.ExactDeviceRequest": deviceRequest,
  "io.k8s.api.resource.v1beta2.DeviceSubRequest": deviceRequest,
  "io.k8s.api.resource.v1beta2.DeviceTaint": deviceTaint,
  // A request without a class has subrequests.
  "io.k8s.api.resource.v1beta1.DeviceRequest": (request) => {
    if (request.deviceClassName !== "") deviceRequest(request);
  },
  "io.k8s.api.resource.v1beta1.DeviceSubRequest": deviceRequest,
  "io.k8s.api.resource.v1beta1.DeviceTaint": deviceTaint,
  "io.k8s.api.resource.v1alpha3.DeviceTaint": deviceTaint,
};
