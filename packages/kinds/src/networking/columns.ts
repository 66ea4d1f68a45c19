/** Printer columns of Ingresses, IngressClasses, NetworkPolicies, IPAddresses and ServiceCIDRs. */

import {
  fieldOf,
  formatLabelSelector,
  hasField,
  type JsonObject,
  type LabelSelectorSpec,
  listIn,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { loadBalancerAddresses, SHOWN_MAX } from "../core/service/columns.ts";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of an Ingress, in the order of its columns. */
export const ingressCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  hasField(object.spec, "ingressClassName") ? stringIn(object.spec, "ingressClassName") : "<none>",
  hostsText(objectsIn(object.spec, "rules")),
  loadBalancerAddresses(object).join(","),
  listIn(object.spec, "tls").length > 0 ? "80, 443" : "80",
  ageCell(object, nowMs),
];

function hostsText(rules: readonly JsonObject[]): string {
  const hosts: string[] = [];
  let more = false;
  for (const rule of rules) {
    if (hosts.length === SHOWN_MAX) more = true;
    const host = stringIn(rule, "host");
    if (!more && host !== "") hosts.push(host);
  }
  if (hosts.length === 0) return "*";
  return more ? `${hosts.join(",")} + ${rules.length - SHOWN_MAX} more...` : hosts.join(",");
}

const DEFAULT_INGRESS_CLASS = "ingressclass.kubernetes.io/is-default-class";

/** The cells of an IngressClass, in the order of its columns. */
export const ingressClassCells: CellPrinter = (object, nowMs) => {
  const isDefault = object.metadata.annotations?.[DEFAULT_INGRESS_CLASS] === "true";
  const parameters = objectIn(object.spec, "parameters");
  const group = hasField(parameters, "apiGroup") ? `.${stringIn(parameters, "apiGroup")}` : "";
  return [
    isDefault ? `${nameOf(object)} (default)` : nameOf(object),
    stringIn(object.spec, "controller"),
    hasField(object.spec, "parameters")
      ? `${stringIn(parameters, "kind")}${group}/${stringIn(parameters, "name")}`
      : "<none>",
    ageCell(object, nowMs),
  ];
};

/** The cells of a NetworkPolicy, in the order of its columns. */
export const networkPolicyCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  formatLabelSelector((fieldOf(object.spec, "podSelector") ?? {}) as LabelSelectorSpec),
  ageCell(object, nowMs),
];

/** The cells of a ServiceCIDR, in the order of its columns. */
export const serviceCidrCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  stringsIn(object.spec, "cidrs").join(","),
  ageCell(object, nowMs),
];

/** Compat: kube-apiserver has a third cell without a column. */
export const ipAddressCells: CellPrinter = (object, nowMs) => {
  const parent = objectIn(object.spec, "parentRef");
  let text = "<none>";
  if (hasField(object.spec, "parentRef")) {
    const group = stringIn(parent, "group");
    const resource = stringIn(parent, "resource");
    text = (group === "" ? resource : `${resource}.${group}`).toLowerCase();
    if (stringIn(parent, "namespace") !== "") text += `/${stringIn(parent, "namespace")}`;
    text += `/${stringIn(parent, "name")}`;
  }
  return [nameOf(object), text, ageCell(object, nowMs)];
};
