/** Validation of tolerations, in pods and RuntimeClasses. */
import { checkLabelValue, goQuote } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type { PodSpec, Toleration } from "@quorate/schema/api/core/v1";
import type { PodOptions } from "./options.ts";

const EFFECTS = ["NoSchedule", "PreferNoSchedule", "NoExecute"];
const OPTIONAL = { optional: true };

function hasComparison({ tolerations = [] }: PodSpec): boolean {
  return tolerations.some(({ operator }) => operator === "Lt" || operator === "Gt");
}

/** Whether a pod's tolerations may use the operators Lt and Gt. */
export function allowsComparison(options: PodOptions): boolean {
  return options.gates.isEnabled("TaintTolerationComparisonOperators") || options.oldHas(hasComparison);
}

/** An int64 in canonical form. Compat: kube-apiserver adds the error of Go's parser. */
function checkInteger(value: string): string[] {
  const found: string[] = [];
  if (value === "") found.push("must be non-empty");
  else if (!/^(?:0|-?[1-9][0-9]*)$/.test(value))
    found.push("must be a valid decimal integer in canonical form");
  const [, sign, digits] = /^([+-]?)([0-9]+)$/.exec(value) ?? [];
  const parsing = `strconv.ParseInt: parsing ${goQuote(value)}`;
  if (digits === undefined) return [...found, `${parsing}: invalid syntax`];
  const significant = digits.replace(/^0+/, "");
  const fits = significant.length < 20 && BigInt(significant) <= 2n ** 63n - (sign === "-" ? 0n : 1n);
  return fits ? found : [...found, `${parsing}: value out of range`];
}

/** `field` is the path of the list. */
export function validateTolerations(
  tolerations: readonly Toleration[] | undefined,
  field: string,
  errors: FieldErrors,
  canCompare = false,
): void {
  tolerations?.forEach((toleration, index) => {
    const at = `${field}[${index}]`;
    const { key, operator = "", value = "", effect = "" } = toleration;
    if (key) errors.qualifiedName(`${at}.key`, key);
    else if (operator !== "Exists") {
      const why = 'operator must be Exists when `key` is empty, which means "match all values and all keys"';
      errors.invalid(`${at}.operator`, operator, why);
    }
    if (toleration.tolerationSeconds !== undefined && effect !== "NoExecute") {
      errors.invalid(`${at}.effect`, effect, "effect must be 'NoExecute' when `tolerationSeconds` is set");
    }
    if (operator === "" || operator === "Equal") {
      const bad = checkLabelValue(value);
      if (bad.length > 0) errors.invalid(`${at}.operator`, value, bad.join(";"));
    } else if (operator === "Exists") {
      if (value !== "")
        errors.invalid(`${at}.operator`, value, "value must be empty when `operator` is 'Exists'");
    } else if (
      (operator !== "Lt" && operator !== "Gt") ||
      !errors.gates.hasChange("ComparisonOperatorsKnown")
    ) {
      errors.notSupported(`${at}.operator`, operator, ["Equal", "Exists"]);
    } else if (canCompare) errors.string(`${at}.value`, value, checkInteger);
    else errors.notSupported(`${at}.operator`, operator, ["Equal", "Exists", "Lt", "Gt"]);
    errors.oneOf(toleration, "effect", at, EFFECTS, OPTIONAL);
  });
}
