/** Validation of DeviceClasses, DeviceTaintRules and ResourcePoolStatusRequests. */
import { checkDns1123Label, checkDns1123Subdomain, type FieldError, semanticEqual } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { DeviceClass, DeviceTaintRule } from "@quorate/schema/api/resource/v1";
import type { ResourcePoolStatusRequest } from "@quorate/schema/api/resource/v1alpha3";
import { isExtendedResource } from "../../core/pod/validation/resources.ts";
import { type Gated, type StatusValidator, validateConditions } from "../../generic/validation.ts";
import { earlierSelectorOf } from "../taint-rule-conversion.ts";
import {
  ITEMS_MAX,
  validateConfiguration,
  validateList,
  validatePoolName,
  validateSelectors,
  validateTaint,
} from "./shared-fields.ts";

const TAINT_CONDITIONS_MAX = 8;

/** Unchanged selectors are not compiled again, and unchanged parameters may be of any size. */
export function validateDeviceClass(
  { spec }: DeviceClass,
  current: DeviceClass | undefined,
  { gates }: Gated,
): FieldError[] {
  const errors = new FieldErrors(gates);
  const isKept = (key: "selectors" | "config") => current && semanticEqual(spec[key], current.spec[key]);
  validateSelectors(spec.selectors, "spec.selectors", errors, { gates, isStored: isKept("selectors") });
  const isStored = isKept("config");
  validateList(spec.config, "spec.config", errors, {
    max: ITEMS_MAX,
    each: (config, at) => validateConfiguration(config, at, errors, isStored),
  });
  errors.pointerString(spec, "extendedResourceName", "spec", checkExtendedResourceName);
  return errors.list;
}

function checkExtendedResourceName(name: string): string[] {
  return isExtendedResource(name) ? [] : ["must be a valid extended resource name"];
}

/** Validates the selector and the taint; `current` is absent on create. */
export function validateTaintRule(
  rule: DeviceTaintRule,
  current: DeviceTaintRule | undefined,
  context: Gated,
): FieldError[] {
  const { spec } = rule;
  const errors = new FieldErrors(context.gates);
  const field = "spec.deviceSelector";
  const { deviceSelector: selector = {} } = spec;
  if (selector.driver !== undefined) errors.driverName(`${field}.driver`, selector.driver);
  if (selector.pool !== undefined) validatePoolName(selector.pool, `${field}.pool`, errors);
  errors.pointerString(selector, "device", field, checkDns1123Label);
  if (!context.gates.hasChange("DeviceTaintsRevised")) {
    const more = earlierSelectorOf(rule);
    const isStored = current && semanticEqual(more.selectors, earlierSelectorOf(current).selectors);
    errors.pointerString(more, "deviceClassName", field, checkDns1123Subdomain);
    validateSelectors(more.selectors, `${field}.selectors`, errors, { gates: context.gates, isStored });
  }
  validateTaint(spec.taint, "spec.taint", errors, current?.spec.taint);
  return errors.list;
}

/** Validates the conditions and their number. */
export const validateTaintRuleStatus: StatusValidator<DeviceTaintRule> = ({ status }, _current, context) => {
  const errors = new FieldErrors(context.gates);
  validateConditions(status, "status", errors);
  const count = status.conditions?.length ?? 0;
  if (count > TAINT_CONDITIONS_MAX) errors.tooMany("status.conditions", count, TAINT_CONDITIONS_MAX);
  return errors.list;
};

/** The status is written once. */
export const validatePoolRequestStatus: StatusValidator<ResourcePoolStatusRequest> = (next, current) => {
  const errors = new FieldErrors();
  if (current.status) errors.immutable(next.status, current.status, "status");
  else if (next.status) validateConditions(next.status, "status", errors);
  return errors.list;
};
