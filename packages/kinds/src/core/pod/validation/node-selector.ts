/**
 * Validation of node selectors, in pods, PersistentVolumes and devices. With `allowsAnyValue`, the values
 * need not be valid label values.
 */
import { checkLabelValue } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type { NodeSelector, NodeSelectorRequirement, NodeSelectorTerm } from "@quorate/schema/api/core/v1";
import { valueCountErrors } from "../../../generic/validation.ts";

/** Whether an expression has a value that no label can have, which an update may then keep. */
export function hasInvalidLabelValue(terms: readonly NodeSelectorTerm[] | null | undefined): boolean {
  const isInvalid = ({ values }: NodeSelectorRequirement) =>
    values?.some((value) => checkLabelValue(value).length > 0);
  return terms?.some(({ matchExpressions }) => matchExpressions?.some(isInvalid)) === true;
}

/** It has at least one term. */
export function validateNodeSelector(
  { nodeSelectorTerms: terms }: NodeSelector,
  field: string,
  errors: FieldErrors,
  allowsAnyValue = false,
): void {
  if (!terms?.length)
    errors.required(`${field}.nodeSelectorTerms`, "must have at least one node selector term");
  terms?.forEach((term, index) => {
    validateNodeSelectorTerm(term, `${field}.nodeSelectorTerms[${index}]`, errors, allowsAnyValue);
  });
}

/** Its requirements on labels and on fields. */
export function validateNodeSelectorTerm(
  { matchExpressions, matchFields }: NodeSelectorTerm,
  field: string,
  errors: FieldErrors,
  allowsAnyValue = false,
): void {
  matchExpressions?.forEach((requirement, index) => {
    validateNodeSelectorRequirement(
      requirement,
      `${field}.matchExpressions[${index}]`,
      errors,
      allowsAnyValue,
    );
  });
  matchFields?.forEach((requirement, index) => {
    validateFieldRequirement(requirement, `${field}.matchFields[${index}]`, errors);
  });
}

/** A requirement on a label. */
function validateNodeSelectorRequirement(
  { key, operator, values = [] }: NodeSelectorRequirement,
  field: string,
  errors: FieldErrors,
  allowsAnyValue = false,
): void {
  const counted = valueCountErrors(operator, values.length, field);
  if (counted !== undefined) errors.addAll(counted);
  else if (operator !== "Gt" && operator !== "Lt") {
    errors.invalid(`${field}.operator`, operator, "not a valid selector operator");
  } else if (values.length !== 1) {
    errors.required(`${field}.values`, "must be specified single value when `operator` is 'Lt' or 'Gt'");
  }
  errors.qualifiedName(`${field}.key`, key);
  if (allowsAnyValue) return;
  values.forEach((value, index) => {
    errors.string(`${field}.values[${index}]`, value, checkLabelValue);
  });
}

/** The one field that nodes can be selected by is their name. */
function validateFieldRequirement(
  { key, operator, values = [] }: NodeSelectorRequirement,
  field: string,
  errors: FieldErrors,
): void {
  if (operator !== "In" && operator !== "NotIn") {
    errors.invalid(`${field}.operator`, operator, "not a valid selector operator");
  } else if (values.length !== 1) {
    const why = "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
    errors.required(`${field}.values`, why);
  }
  if (key !== "metadata.name") errors.invalid(`${field}.key`, key, "not a valid field selector key");
  else for (const [index, value] of values.entries()) errors.subdomain(`${field}.values[${index}]`, value);
}
