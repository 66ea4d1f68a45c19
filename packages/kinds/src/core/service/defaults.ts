/** Defaults of Services and Endpoints. */
import { type Defaulters, fillNil, fillZero } from "@quorate/schema";
import type { Service, ServiceSpec } from "@quorate/schema/api/core/v1";
import { isExternallyAccessible, needsNodePort } from "./traits.ts";

const CLIENT_IP_AFFINITY_SECONDS = 10_800;

function service(object: Service): void {
  object.spec ??= {};
  const { spec, status } = object;
  sessionAffinity(spec);
  fillZero(spec, "type", "ClusterIP");
  for (const port of spec.ports ?? []) {
    fillZero(port, "protocol", "TCP");
    fillZero(port, "targetPort", port.port ?? 0);
  }
  if (isExternallyAccessible(spec)) fillZero(spec, "externalTrafficPolicy", "Cluster");
  if (spec.type === "ClusterIP" || needsNodePort(spec)) fillNil(spec, "internalTrafficPolicy", "Cluster");
  if (spec.type !== "LoadBalancer") return;
  fillNil(spec, "allocateLoadBalancerNodePorts", true);
  for (const ingress of status?.loadBalancer?.ingress ?? [])
    if (ingress.ip) fillNil(ingress, "ipMode", "VIP");
}

function sessionAffinity(spec: ServiceSpec): void {
  fillZero(spec, "sessionAffinity", "None");
  if (spec.sessionAffinity === "None") delete spec.sessionAffinityConfig;
  if (
    spec.sessionAffinity === "ClientIP" &&
    spec.sessionAffinityConfig?.clientIP?.timeoutSeconds === undefined
  ) {
    spec.sessionAffinityConfig = { clientIP: { timeoutSeconds: CLIENT_IP_AFFINITY_SECONDS } };
  }
}

/** Defaulters by OpenAPI model name. */
export const serviceDefaults: Defaulters = {
  "io.k8s.api.core.v1.Service": service,
  "io.k8s.api.core.v1.EndpointPort": (port) => fillZero(port, "protocol", "TCP"),
};
