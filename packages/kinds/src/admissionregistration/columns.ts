/** Printer columns of admission webhook configurations and admission policies. */
import type {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  MutatingWebhookConfiguration,
  ParamKind,
  ParamRef,
  ValidatingAdmissionPolicy,
} from "@quorate/schema/api/admissionregistration/v1";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";

/** The cells of a webhook configuration, in the order of its columns. */
export const webhookConfigurationCells: CellPrinter<MutatingWebhookConfiguration> = (object, nowMs) => [
  nameOf(object),
  object.webhooks?.length ?? 0,
  ageCell(object, nowMs),
];

function paramKindCell(kind: ParamKind | undefined): string {
  return kind ? `${kind.apiVersion ?? ""}/${kind.kind ?? ""}` : "<unset>";
}

/** The cells of a ValidatingAdmissionPolicy, in the order of its columns. */
export const validatingPolicyCells: CellPrinter<ValidatingAdmissionPolicy> = (policy, nowMs) => [
  nameOf(policy),
  policy.spec.validations?.length ?? 0,
  paramKindCell(policy.spec.paramKind),
  ageCell(policy, nowMs),
];

/** The cells of a MutatingAdmissionPolicy, in the order of its columns. */
export const mutatingPolicyCells: CellPrinter<MutatingAdmissionPolicy> = (policy, nowMs) => [
  nameOf(policy),
  policy.spec.mutations?.length ?? 0,
  paramKindCell(policy.spec.paramKind),
  ageCell(policy, nowMs),
];

/** The cells of a binding of either policy, in the order of its columns. */
export const policyBindingCells: CellPrinter<MutatingAdmissionPolicyBinding> = (binding, nowMs) => [
  nameOf(binding),
  binding.spec.policyName ?? "",
  paramRefCell(binding.spec.paramRef),
  ageCell(binding, nowMs),
];

/** Compat: a selector is printed in Go's struct form. */
function paramRefCell({ name, namespace, selector }: ParamRef = {}): string {
  if (name) return `${namespace || "*"}/${name}`;
  if (!selector) return "<unset>";
  const labels = Object.entries(selector.matchLabels ?? {})
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => `${key}: ${value},`)
    .join("");
  const expressions = (selector.matchExpressions ?? []).map(
    ({ key, operator, values = [] }) =>
      `LabelSelectorRequirement{Key:${key},Operator:${operator},Values:[${values.join(" ")}],},`,
  );
  const list = `[]LabelSelectorRequirement{${expressions.join("")}}`;
  return `&LabelSelector{MatchLabels:map[string]string{${labels}},MatchExpressions:${list},}`;
}
