/** Printer columns of Services and Endpoints. */

import {
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
  stringMapIn,
  stringsIn,
} from "@quorate/object";
import { ageCell, type CellPrinter, formatLabels, listWithMore, nameOf, or } from "../../generic/columns.ts";

/** How many items of a list a cell shows. */
export const SHOWN_MAX = 3;

/** The cells of a Service, in the order of its columns. */
export const serviceCells: CellPrinter = (object, nowMs) => {
  const spec = object.spec ?? {};
  const ports = objectsIn(spec, "ports").map(portText).join(",");
  return [
    nameOf(object),
    stringIn(spec, "type"),
    stringsIn(spec, "clusterIPs")[0] ?? "<none>",
    externalIp(object),
    or(ports, "<none>"),
    ageCell(object, nowMs),
    formatLabels(stringMapIn(spec, "selector")),
  ];
};

function portText(port: JsonObject): string {
  const nodePort = numberIn(port, "nodePort");
  const number = nodePort > 0 ? `${numberIn(port, "port")}:${nodePort}` : `${numberIn(port, "port")}`;
  return `${number}/${stringIn(port, "protocol")}`;
}

function externalIp(service: KubernetesObject): string {
  const { spec } = service;
  const external = stringsIn(spec, "externalIPs");
  switch (stringIn(spec, "type")) {
    case "ClusterIP":
    case "NodePort":
      return external.length > 0 ? external.join(",") : "<none>";
    case "LoadBalancer": {
      const all = [...loadBalancerAddresses(service), ...external];
      return all.length > 0 ? all.join(",") : "<pending>";
    }
    case "ExternalName":
      return stringIn(spec, "externalName");
    default:
      return "<unknown>";
  }
}

/** The IPs or host names of status.loadBalancer, for a Service or an Ingress. */
export function loadBalancerAddresses(object: KubernetesObject): string[] {
  const points = objectsIn(objectIn(object.status, "loadBalancer"), "ingress");
  const addresses = points.map((point) => or(stringIn(point, "ip"), stringIn(point, "hostname")));
  return [...new Set(addresses.filter((address) => address !== ""))].sort();
}

/** The cells of an Endpoints object, in the order of its columns. */
export const endpointsCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  endpointsText(objectsIn(object, "subsets")),
  ageCell(object, nowMs),
];

/** A subset without ports counts its addresses, one with ports each address once a port. */
function endpointsText(subsets: readonly JsonObject[]): string {
  if (subsets.length === 0) return "<none>";
  const shown: string[] = [];
  let count = 0;
  for (const subset of subsets) {
    const addresses = objectsIn(subset, "addresses");
    const ips = addresses.slice(0, SHOWN_MAX).map((address) => stringIn(address, "ip"));
    const ports = objectsIn(subset, "ports");
    count += addresses.length * Math.max(1, ports.length);
    if (ports.length === 0) shown.push(...ips);
    for (const port of ports.slice(0, SHOWN_MAX)) {
      const number = numberIn(port, "port");
      shown.push(...ips.map((ip) => (ip.includes(":") ? `[${ip}]:${number}` : `${ip}:${number}`)));
    }
  }
  return listWithMore(shown, SHOWN_MAX, "", count);
}
