/** Warnings of Services and Endpoints. */
import { cidrWarnings, ipWarnings } from "@quorate/object";
import type { StrategyContext } from "@quorate/schema";
import type { Endpoints, Service } from "@quorate/schema/api/core/v1";
import { listWarnings } from "../../generic/warnings.ts";
import { type LoadBalanced, TOPOLOGY_HINTS, TOPOLOGY_MODE } from "./validation.ts";

const MANAGED_BY = "endpoints.kubernetes.io/managed-by";

/** What the controllers write is canonical already. */
export function endpointsWarnings({ metadata, subsets = [] }: Endpoints): string[] {
  if (metadata.labels?.[MANAGED_BY] === "endpoint-controller") return [];
  return subsets.flatMap((subset, index) =>
    (["addresses", "notReadyAddresses"] as const).flatMap((list) =>
      (subset[list] ?? []).flatMap(({ ip }, position) =>
        ipWarnings(`subsets[${index}].${list}[${position}].ip`, ip),
      ),
    ),
  );
}

/** Warns of deprecated fields, fields that the Service's type ignores, and ambiguous IPs. */
export function serviceWarnings(
  { metadata, spec }: Service,
  _current: Service | undefined,
  { gates }: StrategyContext,
): string[] {
  const { externalIPs = [], clusterIPs = [], loadBalancerSourceRanges = [], loadBalancerIP = "" } = spec;
  const found: string[] = [];
  if (metadata.annotations?.[TOPOLOGY_HINTS] !== undefined) {
    found.push(`annotation ${TOPOLOGY_HINTS} is deprecated, please use ${TOPOLOGY_MODE} instead`);
  }
  const isExternal = spec.type === "ExternalName";
  const isHeadless = spec.type === "ClusterIP" && spec.clusterIP === "None";
  const hasExternalIps = externalIPs.length > 0;
  found.push(...listWarnings(clusterIPs, "spec.clusterIPs", ipWarnings));
  if (isHeadless) {
    if (loadBalancerIP) found.push("spec.loadBalancerIP is ignored for headless services");
    if (hasExternalIps) found.push("spec.externalIPs is ignored for headless services");
    if (spec.sessionAffinity !== "None") found.push("spec.SessionAffinity is ignored for headless services");
  }
  found.push(...listWarnings(externalIPs, "spec.externalIPs", ipWarnings));
  if (hasExternalIps && !isHeadless && !isExternal && gates.hasChange("ExternalIPsWarning")) {
    found.push("spec.externalIPs is deprecated and may no longer be implemented in some clusters");
  }
  found.push(...ipWarnings("spec.loadBalancerIP", loadBalancerIP));
  found.push(...listWarnings(loadBalancerSourceRanges, "spec.loadBalancerSourceRanges", cidrWarnings));
  if (isExternal && hasExternalIps)
    found.push('spec.externalIPs is ignored when spec.type is "ExternalName"');
  if (!isExternal && spec.externalName) {
    found.push('spec.externalName is ignored when spec.type is not "ExternalName"');
  }
  if (spec.trafficDistribution === "PreferClose" && gates.hasChange("PreferCloseWarning")) {
    found.push('spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"');
  }
  return found;
}

/** Warns of ambiguous IPs in status.loadBalancer of a Service or an Ingress. */
export function loadBalancerWarnings({ status }: LoadBalanced): string[] {
  const ips = status?.loadBalancer?.ingress?.map(({ ip = "" }) => ip) ?? [];
  return listWarnings(ips, "status.loadBalancer.ingress", ipWarnings);
}
