/** Printer columns of Ingresses, IngressClasses, NetworkPolicies, IPAddresses and ServiceCIDRs. */
import { formatLabelSelector, type LabelSelectorSpec } from "@quorate/object";
import type {
  Ingress,
  IngressClass,
  IngressRule,
  IPAddress,
  NetworkPolicy,
  ParentReference,
  ServiceCIDR,
} from "@quorate/schema/api/networking/v1";
import { loadBalancerAddresses, SHOWN_MAX } from "../core/service/columns.ts";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of an Ingress, in the order of its columns. */
export const ingressCells: CellPrinter<Ingress> = (ingress, nowMs) => [
  nameOf(ingress),
  ingress.spec.ingressClassName ?? "<none>",
  hostsText(ingress.spec.rules ?? []),
  loadBalancerAddresses(ingress).join(","),
  ingress.spec.tls?.length ? "80, 443" : "80",
  ageCell(ingress, nowMs),
];

function hostsText(rules: readonly IngressRule[]): string {
  const hosts: string[] = [];
  for (const { host } of rules) {
    if (hosts.length === SHOWN_MAX) return `${hosts.join(",")} + ${rules.length - SHOWN_MAX} more...`;
    if (host) hosts.push(host);
  }
  return hosts.join(",") || "*";
}

const DEFAULT_INGRESS_CLASS = "ingressclass.kubernetes.io/is-default-class";

/** The cells of an IngressClass, in the order of its columns. */
export const ingressClassCells: CellPrinter<IngressClass> = (object, nowMs) => {
  const isDefault = object.metadata.annotations?.[DEFAULT_INGRESS_CLASS] === "true";
  const { controller = "", parameters } = object.spec;
  const group = parameters?.apiGroup === undefined ? "" : `.${parameters.apiGroup}`;
  return [
    isDefault ? `${nameOf(object)} (default)` : nameOf(object),
    controller,
    parameters ? `${parameters.kind}${group}/${parameters.name}` : "<none>",
    ageCell(object, nowMs),
  ];
};

/** The cells of a NetworkPolicy, in the order of its columns. */
export const networkPolicyCells: CellPrinter<NetworkPolicy> = (policy, nowMs) => [
  nameOf(policy),
  formatLabelSelector((policy.spec.podSelector ?? {}) as LabelSelectorSpec),
  ageCell(policy, nowMs),
];

/** The cells of a ServiceCIDR, in the order of its columns. */
export const serviceCidrCells: CellPrinter<ServiceCIDR> = (object, nowMs) => [
  nameOf(object),
  object.spec.cidrs?.join(",") ?? "",
  ageCell(object, nowMs),
];

/** Compat: kube-apiserver has a third cell without a column. */
export const ipAddressCells: CellPrinter<IPAddress> = (address, nowMs) => [
  nameOf(address),
  address.spec.parentRef ? parentText(address.spec.parentRef) : "<none>",
  ageCell(address, nowMs),
];

function parentText({ group, resource = "", namespace, name = "" }: ParentReference): string {
  const type = (group ? `${resource}.${group}` : resource).toLowerCase();
  return namespace ? `${type}/${namespace}/${name}` : `${type}/${name}`;
}
