/** The default ServiceCIDR `kubernetes`, with the ranges of --service-cluster-ip-range. */
import { formatTime, type KubernetesObject } from "@quorate/object";

const NAME = "kubernetes";

/** `ranges` are the flag's, separated by commas. */
export function serviceRangeObject(ranges: string): KubernetesObject {
  return {
    kind: "ServiceCIDR",
    apiVersion: "networking.k8s.io/v1",
    metadata: { name: NAME },
    spec: { cidrs: ranges.split(",") },
  };
}

/** The status of a ServiceCIDR that is ready for allocation. */
export function readyRangeStatus(nowMs: number): KubernetesObject["status"] {
  return {
    conditions: [
      {
        type: "Ready",
        status: "True",
        lastTransitionTime: formatTime(nowMs),
        reason: "",
        message: "Kubernetes default Service CIDR is ready",
      },
    ],
  };
}
