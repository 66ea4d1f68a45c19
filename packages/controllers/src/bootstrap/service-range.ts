/** The default ServiceCIDR `kubernetes`, with the ranges of --service-cluster-ip-range. */
import {
  addressText,
  formatTime,
  type KubernetesObject,
  maskedBytes,
  parseCidr,
  stringsIn,
} from "@quorate/object";

const NAME = "kubernetes";

/** `ranges` are the flag's, separated by commas. */
export function serviceRangeObject(ranges: string): KubernetesObject {
  return {
    kind: "ServiceCIDR",
    apiVersion: "networking.k8s.io/v1",
    metadata: { name: NAME },
    spec: { cidrs: ranges.split(",").map(canonicalCidr) },
  };
}

/** The flag takes any form, such as 10.96.0.1/12 or fd00:0::/108; a ServiceCIDR only the canonical one. */
function canonicalCidr(text: string): string {
  const network = parseCidr(text.trim());
  return network ? `${addressText(maskedBytes(network))}/${network.prefix}` : text;
}

/** Makes a single-stack ServiceCIDR dual-stack if `cidrs` begin with its range; false if nothing changes. */
export function addSecondFamily(current: KubernetesObject, cidrs: readonly string[]): boolean {
  const stored = stringsIn(current.spec, "cidrs");
  if (stored.length !== 1 || cidrs.length !== 2 || stored[0] !== cidrs[0]) return false;
  current.spec = { ...current.spec, cidrs: [...cidrs] };
  return true;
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
