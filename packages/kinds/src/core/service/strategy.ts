/**
 * Strategy of Services: allocated values survive an update that omits them; values that the new type does not
 * use are dropped unless the client changed them. The registry does the allocation itself.
 */
import { semanticEqual } from "@quorate/object";
import type { KindRules } from "@quorate/schema";
import type { Service, ServiceSpec } from "@quorate/schema/api/core/v1";
import {
  allocatesNodePorts,
  isExternallyAccessible,
  needsClusterIp,
  needsHealthPort,
  needsNodePort,
} from "./traits.ts";

/** Prepares a Service for allocation and validation. */
export const serviceStrategy: KindRules<Service> = {
  prepareCreate({ spec }) {
    if (spec.clusterIP && !spec.clusterIPs?.length) spec.clusterIPs = [spec.clusterIP];
    dropInternalTraffic(spec);
  },

  prepareUpdate(next, { spec: old }) {
    const { spec } = next;
    keepAllocated(spec, old);
    syncClusterIps(spec, old);
    dropUnused(spec, old);
    dropInternalTraffic(spec);
    if (spec.type !== "LoadBalancer") next.status = { ...next.status, loadBalancer: {} };
  },
};

/** An ExternalName Service has no internal traffic policy. Invalid values are left for validation. */
function dropInternalTraffic(spec: ServiceSpec): void {
  const isKnown = spec.internalTrafficPolicy === "Cluster" || spec.internalTrafficPolicy === "Local";
  if (isKnown && !needsClusterIp(spec)) delete spec.internalTrafficPolicy;
}

function keepAllocated(spec: ServiceSpec, old: ServiceSpec): void {
  if (needsClusterIp(old) && needsClusterIp(spec)) {
    spec.clusterIP ||= old.clusterIP;
    if (!spec.clusterIPs?.length) spec.clusterIPs = old.clusterIPs;
  }
  if (allocatesNodePorts(old) && allocatesNodePorts(spec)) keepNodePorts(spec, old);
  if (needsHealthPort(old) && needsHealthPort(spec)) spec.healthCheckNodePort ||= old.healthCheckNodePort;
}

/** Node ports stay with the name of their port, unless the new spec still has them elsewhere. */
function keepNodePorts({ ports = [] }: ServiceSpec, old: ServiceSpec): void {
  const allocated = new Map(old.ports?.map(({ name = "", nodePort }) => [name, nodePort]));
  const used = new Set(ports.map((port) => port.nodePort));
  for (const port of ports) {
    const nodePort = allocated.get(port.name ?? "");
    if (!port.nodePort && nodePort && !used.has(nodePort)) port.nodePort = nodePort;
  }
}

/** A client that knows only clusterIP keeps or changes both. */
function syncClusterIps(spec: ServiceSpec, old: ServiceSpec): void {
  if ((spec.clusterIP ?? "") === (old.clusterIP ?? "")) {
    if (!spec.clusterIPs?.length && old.clusterIPs) spec.clusterIPs = old.clusterIPs;
  } else if (semanticEqual(spec.clusterIPs, old.clusterIPs)) {
    if (spec.clusterIP) spec.clusterIPs = [spec.clusterIP];
    else delete spec.clusterIPs;
  }
}

function dropUnused(spec: ServiceSpec, old: ServiceSpec): void {
  const dropIfSame = (...keys: (keyof ServiceSpec)[]) => {
    if (keys.every((key) => semanticEqual(spec[key], old[key]))) for (const key of keys) delete spec[key];
  };
  if (needsClusterIp(old) && !needsClusterIp(spec)) {
    dropIfSame("clusterIP", "clusterIPs");
    dropIfSame("ipFamilies");
    dropIfSame("ipFamilyPolicy");
  }
  if (needsNodePort(old) && !needsNodePort(spec)) dropNodePorts(spec, old);
  if (needsHealthPort(old) && !needsHealthPort(spec)) dropIfSame("healthCheckNodePort");
  if (old.type === "LoadBalancer" && spec.type !== "LoadBalancer") {
    dropIfSame("allocateLoadBalancerNodePorts");
    dropIfSame("loadBalancerClass");
  }
  if (isExternallyAccessible(old) && !isExternallyAccessible(spec)) dropIfSame("externalTrafficPolicy");
}

function dropNodePorts({ ports = [] }: ServiceSpec, old: ServiceSpec): void {
  const known = new Set(old.ports?.map((port) => port.nodePort));
  if (ports.some(({ nodePort }) => nodePort && !known.has(nodePort))) return;
  for (const port of ports) delete port.nodePort;
}
