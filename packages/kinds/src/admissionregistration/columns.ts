/** Printer columns of admission webhook configurations and admission policies. */

import {
  hasField,
  type KubernetesObject,
  listIn,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a webhook configuration, in the order of its columns. */
export const webhookConfigurationCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  listIn(object, "webhooks").length,
  ageCell(object, nowMs),
];

function paramKindText(object: KubernetesObject): string {
  const kind = objectIn(object.spec, "paramKind");
  if (!hasField(object.spec, "paramKind")) return "<unset>";
  return `${stringIn(kind, "apiVersion")}/${stringIn(kind, "kind")}`;
}

/** The cells of a ValidatingAdmissionPolicy, in the order of its columns. */
export const validatingPolicyCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  listIn(object.spec, "validations").length,
  paramKindText(object),
  ageCell(object, nowMs),
];

/** The cells of a MutatingAdmissionPolicy, in the order of its columns. */
export const mutatingPolicyCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  listIn(object.spec, "mutations").length,
  paramKindText(object),
  ageCell(object, nowMs),
];

/** The cells of a binding of either policy, in the order of its columns. */
export const policyBindingCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  stringIn(object.spec, "policyName"),
  paramRefText(object),
  ageCell(object, nowMs),
];

/** Compat: a selector is printed in Go's struct form. */
function paramRefText(object: KubernetesObject): string {
  const ref = objectIn(object.spec, "paramRef");
  const name = stringIn(ref, "name");
  if (name !== "") return `${stringIn(ref, "namespace") || "*"}/${name}`;
  if (!hasField(ref, "selector")) return "<unset>";
  const selector = objectIn(ref, "selector");
  const labels = Object.entries(objectIn(selector, "matchLabels"))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${key}: ${value},`)
    .join("");
  const expressions = objectsIn(selector, "matchExpressions").map(
    (item) =>
      `LabelSelectorRequirement{Key:${stringIn(item, "key")},Operator:${stringIn(item, "operator")},` +
      `Values:[${stringsIn(item, "values").join(" ")}],},`,
  );
  const list = `[]LabelSelectorRequirement{${expressions.join("")}}`;
  return `&LabelSelector{MatchLabels:map[string]string{${labels}},MatchExpressions:${list},}`;
}
