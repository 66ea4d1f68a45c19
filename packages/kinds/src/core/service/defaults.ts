/** Defaults of Services and Endpoints. */
import type { JsonObject } from "@quorate/object";
import {
  type Defaulters,
  fillNil,
  fillZero,
  isEmptyAt,
  listAt,
  objectAt,
  objectOrNew,
} from "@quorate/schema";

const CLIENT_IP_AFFINITY_SECONDS = 10_800;

function service(object: JsonObject): void {
  const spec = objectOrNew(object, "spec");
  sessionAffinity(spec);
  fillZero(spec, "type", "ClusterIP");
  for (const port of listAt(spec, "ports")) {
    fillZero(port, "protocol", "TCP");
    fillZero(port, "targetPort", port.port ?? 0);
  }
  if (isExternallyAccessible(spec)) fillZero(spec, "externalTrafficPolicy", "Cluster");
  if (spec.type !== "ExternalName" && isKnownType(spec.type))
    fillNil(spec, "internalTrafficPolicy", "Cluster");
  if (spec.type !== "LoadBalancer") return;
  fillNil(spec, "allocateLoadBalancerNodePorts", true);
  const balancer = objectAt(objectAt(object, "status") ?? {}, "loadBalancer");
  for (const ingress of listAt(balancer ?? {}, "ingress")) if (ingress.ip) fillNil(ingress, "ipMode", "VIP");
}

function sessionAffinity(spec: JsonObject): void {
  fillZero(spec, "sessionAffinity", "None");
  if (spec.sessionAffinity === "None") delete spec.sessionAffinityConfig;
  if (spec.sessionAffinity !== "ClientIP") return;
  const clientIp = objectAt(objectAt(spec, "sessionAffinityConfig") ?? {}, "clientIP");
  if (clientIp?.timeoutSeconds === undefined) {
    spec.sessionAffinityConfig = { clientIP: { timeoutSeconds: CLIENT_IP_AFFINITY_SECONDS } };
  }
}

function isKnownType(type: unknown): boolean {
  return type === "NodePort" || type === "LoadBalancer" || type === "ClusterIP";
}

function isExternallyAccessible(spec: JsonObject): boolean {
  if (spec.type === "LoadBalancer" || spec.type === "NodePort") return true;
  return spec.type === "ClusterIP" && !isEmptyAt(spec, "externalIPs");
}

/** Defaulters by OpenAPI model name. */
export const serviceDefaults: Defaulters = {
  "io.k8s.api.core.v1.Service": service,
  "io.k8s.api.core.v1.EndpointPort": (object) => fillZero(object, "protocol", "TCP"),
};
