/** Rules of meta/v1 LabelSelector, wherever one stands in a spec. */
import {
  checkLabelValue,
  type FieldError,
  forbidden,
  hasField,
  type JsonObject,
  objectIn,
  objectsIn,
  required,
  stringIn,
  stringMapIn,
  stringsIn,
} from "@quorate/object";
import type { Findings } from "@quorate/schema";

/** Checks the selector in `holder[key]`, where there is one. */
export function validateSelectorIn(holder: JsonObject, key: string, field: string, findings: Findings): void {
  if (hasField(holder, key)) validateLabelSelector(objectIn(holder, key), `${field}.${key}`, findings);
}

export function validateLabelSelector(selector: JsonObject, field: string, findings: Findings): void {
  findings.labels(stringMapIn(selector, "matchLabels"), `${field}.matchLabels`);
  objectsIn(selector, "matchExpressions").forEach((expression, index) => {
    validateRequirement(expression, `${field}.matchExpressions[${index}]`, findings);
  });
}

function validateRequirement(expression: JsonObject, field: string, findings: Findings): void {
  const operator = stringIn(expression, "operator");
  const values = stringsIn(expression, "values");
  const counted = valueCountErrors(operator, values.length, field);
  if (counted !== undefined) findings.addAll(counted);
  else findings.invalid(`${field}.operator`, operator, "not a valid selector operator");
  findings.qualifiedName(`${field}.key`, stringIn(expression, "key"));
  values.forEach((value, index) => {
    findings.text(`${field}.values[${index}]`, value, checkLabelValue);
  });
}

/** Whether the selector asks for anything. */
export function isEmptySelector(selector: JsonObject): boolean {
  return (
    Object.keys(objectIn(selector, "matchLabels")).length === 0 &&
    objectsIn(selector, "matchExpressions").length === 0
  );
}

/** Whether the requirement at `field` has the values that its operator asks; undefined for an unknown one. */
export function valueCountErrors(operator: string, count: number, field: string): FieldError[] | undefined {
  const at = `${field}.values`;
  if (operator === "In" || operator === "NotIn") {
    return count > 0 ? [] : [required(at, "must be specified when `operator` is 'In' or 'NotIn'")];
  }
  if (operator !== "Exists" && operator !== "DoesNotExist") return undefined;
  return count === 0
    ? []
    : [forbidden(at, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")];
}
