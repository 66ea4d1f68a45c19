/** Warnings of Services and Endpoints. */
import {
  cidrWarnings,
  ipWarnings,
  type KubernetesObject,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { listWarnings, type Warnings } from "../../generic/warnings.ts";

const MANAGED_BY = "endpoints.kubernetes.io/managed-by";

/** What the controllers write is canonical already. */
export function endpointsWarnings(object: KubernetesObject): string[] {
  if (object.metadata.labels?.[MANAGED_BY] === "endpoint-controller") return [];
  return objectsIn(object, "subsets").flatMap((subset, index) =>
    ["addresses", "notReadyAddresses"].flatMap((list) =>
      objectsIn(subset, list).flatMap((address, position) =>
        ipWarnings(`subsets[${index}].${list}[${position}].ip`, stringIn(address, "ip")),
      ),
    ),
  );
}

const TOPOLOGY_HINTS = "service.kubernetes.io/topology-aware-hints";

/** Warns of deprecated fields, fields that the Service's type ignores, and ambiguous IPs. */
export const serviceWarnings: Warnings = ({ metadata, spec = {} }) => {
  const found: string[] = [];
  if (metadata.annotations && Object.hasOwn(metadata.annotations, TOPOLOGY_HINTS)) {
    found.push(
      `annotation ${TOPOLOGY_HINTS} is deprecated, please use service.kubernetes.io/topology-mode instead`,
    );
  }
  const type = stringIn(spec, "type");
  const isExternal = type === "ExternalName";
  const isHeadless = type === "ClusterIP" && stringIn(spec, "clusterIP") === "None";
  const hasExternalIps = stringsIn(spec, "externalIPs").length > 0;
  if (!isExternal && !isHeadless) {
    found.push(...listWarnings(stringsIn(spec, "clusterIPs"), "spec.clusterIPs", ipWarnings));
  }
  if (isHeadless) {
    if (stringIn(spec, "loadBalancerIP")) found.push("spec.loadBalancerIP is ignored for headless services");
    if (hasExternalIps) found.push("spec.externalIPs is ignored for headless services");
    if (stringIn(spec, "sessionAffinity") !== "None") {
      found.push("spec.SessionAffinity is ignored for headless services");
    }
  }
  found.push(...listWarnings(stringsIn(spec, "externalIPs"), "spec.externalIPs", ipWarnings));
  if (hasExternalIps && !isHeadless && !isExternal) {
    found.push("spec.externalIPs is deprecated and may no longer be implemented in some clusters");
  }
  found.push(...ipWarnings("spec.loadBalancerIP", stringIn(spec, "loadBalancerIP")));
  const ranges = stringsIn(spec, "loadBalancerSourceRanges");
  found.push(...listWarnings(ranges, "spec.loadBalancerSourceRanges", cidrWarnings));
  if (isExternal && hasExternalIps)
    found.push('spec.externalIPs is ignored when spec.type is "ExternalName"');
  if (!isExternal && stringIn(spec, "externalName")) {
    found.push('spec.externalName is ignored when spec.type is not "ExternalName"');
  }
  if (stringIn(spec, "trafficDistribution") === "PreferClose") {
    found.push('spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"');
  }
  return found;
};

/** Warns of ambiguous IPs in status.loadBalancer of a Service or an Ingress. */
export function loadBalancerWarnings({ status }: KubernetesObject): string[] {
  return objectsIn(objectIn(status, "loadBalancer"), "ingress").flatMap((ingress, index) => {
    const ip = stringIn(ingress, "ip");
    return ip === "" ? [] : ipWarnings(`status.loadBalancer.ingress[${index}]`, ip);
  });
}
