/** Validation of a capacity's request policy: the amounts that a claim may consume of a shared device. */
import { Quantity } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type { CapacityRequestPolicyRange, DeviceCapacity } from "@quorate/schema/api/resource/v1";
import type { Gated } from "../../generic/validation.ts";
import { validateList } from "./shared-fields.ts";

const VALID_VALUES_MAX = 10;
const INT64_MAX = Quantity.ofInteger(2n ** 63n - 1n);

interface Policy {
  readonly capacity: Quantity;
  readonly fallback: Quantity;
  readonly allowsFractions: boolean;
}

/** The default must be one of `validValues`, or lie in `validRange`. */
export function validateRequestPolicy(
  { value, requestPolicy }: DeviceCapacity,
  field: string,
  errors: FieldErrors,
  { gates }: Gated,
): void {
  const { validValues, validRange, default: fallback } = requestPolicy!;
  if (!validValues && !validRange) return;
  if (validValues && validRange) {
    const both = 'cannot specify "validValues" and "validRange" at the same time';
    errors.forbidden(field, `exactly one policy can be specified, ${both}`);
    return;
  }
  const key = validValues ? "validValues" : "validRange";
  if (!fallback) {
    errors.required(`${field}.default`, `required when ${key} is defined`);
    return;
  }
  const policy = {
    capacity: Quantity.parse(value),
    fallback: Quantity.parse(fallback),
    allowsFractions: gates.isEnabled("DRAFractionalCapacityRange"),
  };
  if (validValues) validateValues(validValues, policy, `${field}.${key}`, errors);
  else validateRange(validRange!, policy, `${field}.${key}`, errors);
}

function validateValues(texts: readonly string[], policy: Policy, field: string, errors: FieldErrors): void {
  const { capacity, fallback, allowsFractions } = policy;
  const values = texts.map((text) => Quantity.parse(text));
  values.forEach((value, at) => {
    if (at === 0 || values[at - 1]!.compare(value) <= 0) return;
    errors.invalid(`${field}[${at}]`, String(value), "values must be sorted in ascending order");
  });
  let hasDefault = false;
  validateList(values, field, errors, {
    max: VALID_VALUES_MAX,
    keyOf: (value) => (allowsFractions && isFraction(value) ? decimalText(value) : String(value.value())),
    each: (value, at) => {
      hasDefault ||= value.compare(fallback) === 0;
      if (value.compare(capacity) <= 0) return;
      errors.invalid(at, String(value), `option is larger than capacity value: ${capacity}`);
    },
  });
  if (hasDefault) return;
  errors.invalid(field, String(fallback), "default value is not valid according to the requestPolicy");
}

function isFraction(amount: Quantity): boolean {
  return amount.compare(Quantity.ofInteger(amount.value())) !== 0;
}

/** `1500m` -> `1.500`. */
function decimalText(amount: Quantity): string {
  const [, sign, digits = "", suffix = ""] = /^(-?)(\d+)(.*)$/.exec(String(amount))!;
  const decimals = suffix.startsWith("e") ? -Number(suffix.slice(1)) : 3 * ("mun".indexOf(suffix) + 1);
  const padded = digits.padStart(decimals + 1, "0");
  return `${sign}${padded.slice(0, -decimals)}.${padded.slice(-decimals)}`;
}

function validateRange(
  range: CapacityRequestPolicyRange,
  { capacity, fallback, allowsFractions }: Policy,
  field: string,
  errors: FieldErrors,
): void {
  const [min, max, step] = [range.min, range.max, range.step].map((text) =>
    text === undefined ? undefined : Quantity.parse(text),
  );
  const reject = (key: string, amount: Quantity, detail: string) =>
    errors.invalid(`${field}.${key}`, String(amount), detail);
  if (min === undefined) {
    errors.required(`${field}.min`, "required when validRange is defined");
    return;
  }
  const overCapacity = `is larger than capacity value: ${capacity}`;
  if (min.compare(capacity) > 0) reject("min", min, `min ${overCapacity}`);
  const defaultOr = (bound: string) => (errors.gates.hasChange("RangeDefaultPath") ? "default" : bound);
  if (fallback.compare(min) < 0) reject(defaultOr("min"), fallback, `default is less than min: ${min}`);
  if (max) {
    if (min.compare(max) > 0) reject("max", min, `min is larger than max: ${max}`);
    if (max.compare(capacity) > 0) reject("max", max, `max ${overCapacity}`);
    if (fallback.compare(max) > 0) reject(defaultOr("max"), fallback, `default is more than max: ${max}`);
  }
  const amounts = Object.entries({ default: fallback, min, max, step }).filter(
    (entry): entry is [string, Quantity] => entry[1] !== undefined,
  );
  /** Reports the amounts that `check` has a message for; returns whether there are none. */
  const allPass = (check: (amount: Quantity) => string | undefined): boolean => {
    const { length } = errors.list;
    for (const [key, amount] of amounts) {
      const detail = check(amount);
      if (detail !== undefined) reject(key, amount, detail);
    }
    return errors.list.length === length;
  };
  const inMillis = allowsFractions && amounts.some(([, amount]) => isFraction(amount));
  if ((inMillis && !allPass(checkMillis)) || step === undefined) return;
  if (step.sign <= 0) {
    reject("step", step, "must be greater than zero");
    return;
  }
  const second = min.add(step);
  if (second.compare(capacity) > 0) reject("step", step, `one step ${second} ${overCapacity}`);
  if (!inMillis && errors.gates.hasChange("RequestRangeInt64") && !allPass(checkInt64)) return;
  const units = (amount: Quantity) => (inMillis ? amount.milliValue() : amount.value());
  for (const amount of max ? [fallback, max] : [fallback]) {
    if ((units(amount) - units(min)) % units(step) === 0n) continue;
    reject("step", amount, `value is not a multiple of a given step (${step}) from (${min})`);
  }
}

function checkMillis(amount: Quantity): string | undefined {
  const isExact = amount.compare(Quantity.ofMilli(BigInt.asIntN(64, amount.milliValue()))) === 0;
  return isExact ? undefined : "value cannot be represented as a milli value";
}

function checkInt64(amount: Quantity): string | undefined {
  if (amount.sign < 0) return "must be greater than or equal to 0";
  return amount.compare(INT64_MAX) > 0 ? `must not be larger than ${INT64_MAX}` : undefined;
}
