/**
 * Strategy of Services: allocated values survive an update that omits them; values that the new type does not
 * use are dropped unless the client changed them. The registry does the allocation itself.
 */

import {
  fieldOf,
  isTrueIn,
  type JsonObject,
  jsonEqual,
  numberIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import type { KindRules } from "@quorate/schema";
import { ownPart } from "../../generic/strategy.ts";

export const serviceStrategy: KindRules = {
  prepareCreate(service) {
    const spec = ownPart(service, "spec");
    const ip = stringIn(spec, "clusterIP");
    if (ip !== "" && stringsIn(spec, "clusterIPs").length === 0) spec.clusterIPs = [ip];
    dropInternalTraffic(spec);
  },

  prepareUpdate(next, current) {
    const spec = ownPart(next, "spec");
    const old = current.spec ?? {};
    keepAllocated(spec, old);
    syncClusterIps(spec, old);
    dropUnused(spec, old);
    dropInternalTraffic(spec);
    if (stringIn(spec, "type") !== "LoadBalancer") next.status = { ...next.status, loadBalancer: {} };
  },
};

/** An ExternalName Service has no internal traffic policy. Invalid values are left for validation. */
function dropInternalTraffic(spec: JsonObject): void {
  const isKnown = ["Cluster", "Local"].includes(stringIn(spec, "internalTrafficPolicy"));
  if (isKnown && !needsClusterIp(spec)) delete spec.internalTrafficPolicy;
}

function needsClusterIp(spec: JsonObject): boolean {
  return stringIn(spec, "type") !== "ExternalName";
}

/** Whether the service is reached on a port of every node. */
export function needsNodePort(spec: JsonObject): boolean {
  const type = stringIn(spec, "type");
  return type === "NodePort" || type === "LoadBalancer";
}

/** Whether load balancers probe the service on a node port of its own. */
export function needsHealthPort(spec: JsonObject): boolean {
  return stringIn(spec, "type") === "LoadBalancer" && stringIn(spec, "externalTrafficPolicy") === "Local";
}

/** Whether traffic from outside the cluster reaches the service. */
export function isExternallyAccessible(spec: JsonObject): boolean {
  const type = stringIn(spec, "type");
  return (
    type === "LoadBalancer" ||
    type === "NodePort" ||
    (type === "ClusterIP" && stringsIn(spec, "externalIPs").length > 0)
  );
}

function keepAllocated(spec: JsonObject, old: JsonObject): void {
  if (needsClusterIp(old) && needsClusterIp(spec)) {
    if (stringIn(spec, "clusterIP") === "") spec.clusterIP = old.clusterIP;
    if (stringsIn(spec, "clusterIPs").length === 0 && spec.clusterIP === old.clusterIP) {
      spec.clusterIPs = old.clusterIPs;
    }
  }
  if (wantsNodePorts(old) && wantsNodePorts(spec)) keepNodePorts(spec, old);
  if (needsHealthPort(old) && needsHealthPort(spec) && !numberIn(spec, "healthCheckNodePort")) {
    spec.healthCheckNodePort = old.healthCheckNodePort;
  }
}

/** Node ports stay with the name of their port, unless the new spec still has them elsewhere. */
function keepNodePorts(spec: JsonObject, old: JsonObject): void {
  const allocated = new Map(
    objectsIn(old, "ports").map((port) => [stringIn(port, "name"), numberIn(port, "nodePort")]),
  );
  const used = new Set(objectsIn(spec, "ports").map((port) => numberIn(port, "nodePort")));
  for (const port of objectsIn(spec, "ports")) {
    const nodePort = allocated.get(stringIn(port, "name")) ?? 0;
    if (numberIn(port, "nodePort") === 0 && nodePort !== 0 && !used.has(nodePort)) port.nodePort = nodePort;
  }
}

/** A LoadBalancer may opt out of node ports. */
function wantsNodePorts(spec: JsonObject): boolean {
  return needsNodePort(spec) && fieldOf(spec, "allocateLoadBalancerNodePorts") !== false;
}

/** A client that knows only clusterIP changes both. */
function syncClusterIps(spec: JsonObject, old: JsonObject): void {
  const ip = stringIn(spec, "clusterIP");
  if (ip === stringIn(old, "clusterIP")) return;
  const ips = stringsIn(spec, "clusterIPs");
  if (ips.length > 0 && !jsonEqual(ips, stringsIn(old, "clusterIPs"))) return;
  if (ip === "") delete spec.clusterIPs;
  else spec.clusterIPs = [ip];
}

function dropUnused(spec: JsonObject, old: JsonObject): void {
  const same = (key: string) => jsonEqual(fieldOf(spec, key), fieldOf(old, key));
  const dropSame = (key: string) => {
    if (same(key)) delete spec[key];
  };
  if (needsClusterIp(old) && !needsClusterIp(spec)) {
    if (same("clusterIP") && same("clusterIPs")) {
      delete spec.clusterIP;
      delete spec.clusterIPs;
    }
    dropSame("ipFamilies");
    dropSame("ipFamilyPolicy");
  }
  if (needsNodePort(old) && !needsNodePort(spec)) dropNodePorts(spec, old);
  if (needsHealthPort(old) && !needsHealthPort(spec)) dropSame("healthCheckNodePort");
  if (stringIn(old, "type") === "LoadBalancer" && stringIn(spec, "type") !== "LoadBalancer") {
    if (isTrueIn(old, "allocateLoadBalancerNodePorts") || same("allocateLoadBalancerNodePorts")) {
      dropSame("allocateLoadBalancerNodePorts");
    }
    dropSame("loadBalancerClass");
  }
  if (isExternallyAccessible(old) && !isExternallyAccessible(spec)) dropSame("externalTrafficPolicy");
}

function dropNodePorts(spec: JsonObject, old: JsonObject): void {
  const known = new Set(objectsIn(old, "ports").map((port) => numberIn(port, "nodePort")));
  const ports = objectsIn(spec, "ports");
  if (ports.some((port) => numberIn(port, "nodePort") !== 0 && !known.has(numberIn(port, "nodePort"))))
    return;
  for (const port of ports) delete port.nodePort;
}
