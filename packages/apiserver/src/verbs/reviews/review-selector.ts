/**
 * A selector of an access review, as a request would carry it. Terms that can't be expressed are dropped,
 * which only widens the check.
 *
 * Safety: aggregated servers pass on their clients' keys and values; none may become a term of its own.
 */

import { valueCountErrors } from "@quorate/kinds";
import {
  checkLabelValue,
  checkQualifiedName,
  type FieldError,
  FieldSelector,
  hasField,
  invalid,
  type JsonObject,
  objectIn,
  objectsIn,
  parseFieldSelector,
  parseLabelSelector,
  required,
  stringIn,
  stringsIn,
} from "@quorate/object";

/** `text` counts only where there are no `errors`. */
export interface ReviewSelector {
  readonly text: string;
  readonly errors: readonly FieldError[];
  /** Says that something was left out. */
  readonly ignored?: string;
}

interface Requirement {
  readonly key: string;
  readonly operator: string;
  readonly values: readonly string[];
}

const KINDS = {
  fieldSelector: { parse: parseFieldSelector, termOf: fieldTerm, check: checkField },
  labelSelector: { parse: parseLabelSelector, termOf: labelTerm, check: checkLabel },
};

/** Reads one of the two from a review's `resourceAttributes`. */
export function readReviewSelector(attributes: JsonObject, kind: keyof typeof KINDS): ReviewSelector {
  if (!hasField(attributes, kind)) return { text: "", errors: [] };
  const { parse, termOf, check } = KINDS[kind];
  const at = `spec.resourceAttributes.${kind}`;
  const selector = objectIn(attributes, kind);
  const raw = stringIn(selector, "rawSelector");
  const requirements = objectsIn(selector, "requirements").map((one) => ({
    key: stringIn(one, "key"),
    operator: stringIn(one, "operator"),
    values: stringsIn(one, "values"),
  }));
  const errors = requirements.flatMap((one, index) => {
    const field = `${at}.requirements[${index}]`;
    // Compat: an unknown operator is no error, as a newer client may have more.
    const counted = valueCountErrors(one.operator, one.values.length, field) ?? [];
    return [...counted, ...check(one, field)];
  });
  if (raw !== "" && requirements.length > 0) {
    errors.push(invalid(`${at}.rawSelector`, raw, "may not specified at the same time as requirements"));
  } else if (raw === "" && requirements.length === 0) {
    const why = `when ${at} is specified, requirements or rawSelector is required`;
    errors.push(required(`${at}.requirements`, why));
  }
  const terms = raw === "" ? requirements.map(termOf) : [ifReadable(raw, parse)];
  const text = terms.filter(Boolean).join(",");
  if (!terms.includes(undefined)) return { text, errors };
  return { text, errors, ignored: `${at} ${text === "" ? "" : "partially "}ignored due to parse error` };
}

function ifReadable(raw: string, parse: (text: string) => unknown): string | undefined {
  try {
    parse(raw);
    return raw;
  } catch {
    return undefined;
  }
}

function fieldTerm({ key, operator, values }: Requirement): string | undefined {
  // Only values have escapes.
  if (values.length !== 1 || /[\\,=!]/.test(key)) return undefined;
  const sign = operator === "In" ? "=" : operator === "NotIn" ? "!=" : undefined;
  return sign && new FieldSelector([{ field: key, operator: sign, value: values[0]! }]).toString();
}

function labelTerm({ key, operator, values }: Requirement): string | undefined {
  if (operator === "Exists") return key;
  if (operator === "DoesNotExist") return `!${key}`;
  if (operator !== "In" && operator !== "NotIn") return undefined;
  return `${key} ${operator.toLowerCase()} (${values.join(",")})`;
}

function checkField({ key }: Requirement, at: string): FieldError[] {
  return key === "" ? [required(`${at}.key`, "must be specified")] : [];
}

function checkLabel({ key, values }: Requirement, at: string): FieldError[] {
  return [
    ...checkQualifiedName(key).map((why) => invalid(`${at}.key`, key, why)),
    ...values.flatMap((value, index) =>
      checkLabelValue(value).map((why) => invalid(`${at}.values[${index}]`, value, why)),
    ),
  ];
}
