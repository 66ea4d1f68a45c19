/** Printer columns of Services and Endpoints. */
import type { Masked } from "@quorate/schema";
import type { Endpoints, Service, ServicePort } from "@quorate/schema/api/core/v1";
import {
  ageCell,
  type CellPrinter,
  formatLabels,
  listWithMore,
  NAME_AND_AGE,
  nameOf,
} from "../../generic/columns.ts";
import type { LoadBalanced } from "./validation.ts";

/** How many items of a list a cell shows. */
export const SHOWN_MAX = 3;

/** The cells of a Service, in the order of its columns. */
export const serviceCells: CellPrinter<Service> = (service, nowMs) => {
  const { type = "", clusterIPs, ports, selector = {} } = service.spec;
  return [
    nameOf(service),
    type,
    clusterIPs?.[0] ?? "<none>",
    externalIp(service),
    ports?.map(portText).join(",") || "<none>",
    ageCell(service, nowMs),
    formatLabels(selector),
  ];
};

function portText({ port, nodePort = 0, protocol = "" }: ServicePort): string {
  return nodePort > 0 ? `${port}:${nodePort}/${protocol}` : `${port}/${protocol}`;
}

function externalIp(service: Service): string {
  const { type, externalIPs = [], externalName = "" } = service.spec;
  switch (type) {
    case "ClusterIP":
    case "NodePort":
      return externalIPs.join(",") || "<none>";
    case "LoadBalancer":
      return [...loadBalancerAddresses(service), ...externalIPs].join(",") || "<pending>";
    case "ExternalName":
      return externalName;
    default:
      return "<unknown>";
  }
}

/** The IPs or host names of status.loadBalancer, for a Service or an Ingress. */
export function loadBalancerAddresses({ status }: LoadBalanced): string[] {
  const addresses = status?.loadBalancer?.ingress?.flatMap(({ ip, hostname }) => ip || hostname || []);
  return [...new Set(addresses)].sort();
}

/** All that the row of an Endpoints shows. */
export const ENDPOINTS_PRINTED_FIELDS = {
  ...NAME_AND_AGE,
  subsets: { addresses: { ip: true }, ports: { port: true } },
} as const;

type PrintedEndpoints = Masked<Endpoints, typeof ENDPOINTS_PRINTED_FIELDS>;

/** The cells of an Endpoints object, in the order of its columns. */
export const endpointsCells: CellPrinter<PrintedEndpoints> = (endpoints, nowMs) => [
  nameOf(endpoints),
  endpointsText(endpoints.subsets ?? []),
  ageCell(endpoints, nowMs),
];

/** A subset without ports counts its addresses, one with ports each address once a port. */
function endpointsText(subsets: NonNullable<PrintedEndpoints["subsets"]>): string {
  if (subsets.length === 0) return "<none>";
  const shown: string[] = [];
  let count = 0;
  for (const { addresses = [], ports = [] } of subsets) {
    const ips = addresses.slice(0, SHOWN_MAX).map(({ ip }) => ip);
    count += addresses.length * Math.max(1, ports.length);
    if (ports.length === 0) shown.push(...ips);
    for (const { port } of ports.slice(0, SHOWN_MAX)) {
      shown.push(...ips.map((ip) => (ip.includes(":") ? `[${ip}]:${port}` : `${ip}:${port}`)));
    }
  }
  return listWithMore(shown, SHOWN_MAX, "", count);
}
