/** What follows from a Service's type and addresses; strategy, validation and the allocators share it. */
import type { ServiceSpec } from "@quorate/schema/api/core/v1";

/** Whether the Service has cluster IPs, be it `None`. */
export function needsClusterIp(spec: ServiceSpec): boolean {
  return spec.type !== "ExternalName";
}

/** Whether the Service's only cluster IP is `None`. */
export function isHeadless({ clusterIPs }: ServiceSpec): boolean {
  return clusterIPs?.length === 1 && clusterIPs[0] === "None";
}

/** Whether the Service may be reached on a port of every node. */
export function needsNodePort(spec: ServiceSpec): boolean {
  return spec.type === "NodePort" || spec.type === "LoadBalancer";
}

/** Whether ports that name no node port get one: a LoadBalancer may opt out. */
export function allocatesNodePorts(spec: ServiceSpec): boolean {
  return (
    spec.type === "NodePort" || (spec.type === "LoadBalancer" && spec.allocateLoadBalancerNodePorts !== false)
  );
}

/** Whether load balancers probe the Service on a node port of its own. */
export function needsHealthPort(spec: ServiceSpec): boolean {
  return spec.type === "LoadBalancer" && spec.externalTrafficPolicy === "Local";
}

/** Whether traffic from outside the cluster reaches the Service. */
export function isExternallyAccessible(spec: ServiceSpec): boolean {
  return needsNodePort(spec) || (spec.type === "ClusterIP" && Boolean(spec.externalIPs?.length));
}
