/** Validation of LimitRanges. */
import { checkQualifiedName, type FieldError, Quantity } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { LimitRange, LimitRangeItem } from "@quorate/schema/api/core/v1";
import {
  isOvercommitAllowed,
  validateContainerResourceName,
  validateResourceName,
} from "../pod/validation/resources.ts";

const TYPES = ["Pod", "Container", "PersistentVolumeClaim"];
const LISTS = ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"] as const;
/** The largest value whose thousandths fit an int64. */
const MILLI_VALUE_MAX = (2n ** 63n - 1n) / 1000n;

/** The amounts that one item gives for one resource. */
type Bounds = Partial<Record<(typeof LISTS)[number], Quantity>>;

/** Each type has one item, whose amounts are in order. */
export function validateLimitRange({ spec }: LimitRange): FieldError[] {
  const errors = new FieldErrors();
  const types = new Set<string>();
  spec?.limits?.forEach((item, index) => {
    const at = `spec.limits[${index}]`;
    errors.string(`${at}.type`, item.type, checkType);
    if (types.has(item.type)) errors.duplicate(`${at}.type`, item.type);
    types.add(item.type);
    for (const [name, bounds] of readBounds(item, at, errors)) {
      validateOrder(name, bounds, at, errors);
      validateRatio(bounds, `${at}.maxLimitRequestRatio[${name}]`, errors);
    }
  });
  return errors.list;
}

function checkType(type: string): string[] {
  const found = checkQualifiedName(type);
  if (found.length > 0 || type.includes("/") || TYPES.includes(type)) return found;
  return ["must be a standard limit type or fully qualified"];
}

/** Validates the lists of an item and the names in them; returns their amounts by resource. */
function readBounds(item: LimitRangeItem, field: string, errors: FieldErrors): Map<string, Bounds> {
  const isOfContainers = item.type === "Pod" || item.type === "Container";
  const validateName = isOfContainers ? validateContainerResourceName : validateResourceName;
  const byResource = new Map<string, Bounds>();
  for (const list of LISTS) {
    const amounts = Object.entries(item[list] ?? {});
    if (item.type === "Pod" && list.startsWith("default")) {
      if (amounts.length > 0)
        errors.forbidden(`${field}.${list}`, "may not be specified when `type` is 'Pod'");
      continue;
    }
    for (const [name, amount] of amounts) {
      validateName(name, `${field}.${list}[${name}]`, errors);
      byResource.set(name, { ...byResource.get(name), [list]: Quantity.parse(amount) });
    }
  }
  if (item.type === "PersistentVolumeClaim" && !(item.min?.storage ?? item.max?.storage)) {
    const text = "either minimum or maximum storage value is required, but neither was provided";
    errors.required(`${field}.limits`, text);
  }
  return byResource;
}

/** min <= defaultRequest <= default <= max; what can't be overcommitted is requested in full. */
function validateOrder(name: string, bounds: Bounds, field: string, errors: FieldErrors): void {
  const { min, max, default: limit, defaultRequest: request } = bounds;
  const above = (low: Quantity | undefined, high: Quantity | undefined) =>
    low && high && low.compare(high) > 0;
  const reject = (list: keyof Bounds, value: Quantity | undefined, text: string) =>
    errors.invalid(`${field}.${list}[${name}]`, value, text);
  const ofRequest = `default request value ${request}`;
  if (above(min, max)) reject("min", min, `min value ${min} is greater than max value ${max}`);
  if (above(min, request)) reject("defaultRequest", request, `min value ${min} is greater than ${ofRequest}`);
  if (above(request, max)) reject("defaultRequest", request, `${ofRequest} is greater than max value ${max}`);
  if (above(request, limit)) {
    reject("defaultRequest", request, `${ofRequest} is greater than default limit value ${limit}`);
  }
  if (above(min, limit)) reject("default", min, `min value ${min} is greater than default value ${limit}`);
  if (above(limit, max)) reject("default", max, `default value ${limit} is greater than max value ${max}`);
  if (limit && request && !isOvercommitAllowed(name) && limit.compare(request) !== 0) {
    reject(
      "defaultRequest",
      request,
      `default value ${limit} must equal to defaultRequest value ${request} in ${name}`,
    );
  }
}

/** 1 <= maxLimitRequestRatio <= max / min. */
function validateRatio(
  { min, max, maxLimitRequestRatio: ratio }: Bounds,
  field: string,
  errors: FieldErrors,
): void {
  if (!ratio) return;
  if (ratio.compare(Quantity.ofInteger(1)) < 0) errors.invalid(field, ratio, `ratio ${ratio} is less than 1`);
  if (!min || !max) return;
  const isFine = [ratio, min, max].every((amount) => amount.value() < MILLI_VALUE_MAX);
  const numberOf = (amount: Quantity) => Number(isFine ? amount.milliValue() : amount.value());
  const highest = numberOf(max) / numberOf(min);
  if (numberOf(ratio) / (isFine ? 1000 : 1) > highest) {
    errors.invalid(field, ratio, `ratio ${ratio} is greater than max/min = ${highest.toFixed(6)}`);
  }
}
