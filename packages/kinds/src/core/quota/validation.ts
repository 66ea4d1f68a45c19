/** Validation of ResourceQuotas and LimitRanges. */
import {
  checkQualifiedName,
  type FieldError,
  fieldOf,
  hasField,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  objectIn,
  objectsIn,
  Quantity,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { StatusValidator } from "../../generic/validation.ts";
import { validateAmount, validateResourceName } from "../pod/validation/resources.ts";

const LIMIT_TYPES = ["Pod", "Container", "PersistentVolumeClaim"];
const LIMIT_PARTS = ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"] as const;

export function validateLimitRange(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const types = new Set<string>();
  objectsIn(object.spec, "limits").forEach((limit, index) => {
    const at = `spec.limits[${index}]`;
    const type = stringIn(limit, "type");
    errors.string(`${at}.type`, type, checkQualifiedName);
    const isPlain = checkQualifiedName(type).length === 0 && !type.includes("/");
    if (isPlain && !LIMIT_TYPES.includes(type)) {
      errors.invalid(`${at}.type`, type, "must be a standard limit type or fully qualified");
    }
    if (types.has(type)) errors.duplicate(`${at}.type`, type);
    types.add(type);
    const names = new Set<string>();
    for (const part of LIMIT_PARTS) {
      for (const name of Object.keys(objectIn(limit, part))) {
        names.add(name);
        validateResourceName(name, `${at}.${part}[${name}]`, errors);
      }
    }
    if (type === "Pod") {
      for (const part of ["default", "defaultRequest"]) {
        if (Object.keys(objectIn(limit, part)).length > 0) {
          errors.forbidden(`${at}.${part}`, "may not be specified when `type` is 'Pod'");
        }
      }
    }
    if (type === "PersistentVolumeClaim" && !hasStorageBound(limit)) {
      const text = "either minimum or maximum storage value is required, but neither was provided";
      errors.required(`${at}.limits`, text);
    }
    for (const name of names) validateLimits(limit, name, at, errors);
  });
  return errors.list;
}

function hasStorageBound(limit: JsonObject): boolean {
  return hasField(objectIn(limit, "min"), "storage") || hasField(objectIn(limit, "max"), "storage");
}

/** min <= defaultRequest <= default <= max. */
function validateLimits(limit: JsonObject, name: string, at: string, errors: FieldErrors): void {
  const get = (part: string) => {
    const value = fieldOf(objectIn(limit, part), name);
    return value === undefined ? undefined : Quantity.parse(value as string);
  };
  const [min, max] = [get("min"), get("max")];
  const [request, standard] = [get("defaultRequest"), get("default")];
  const above = (low: Quantity | undefined, high: Quantity | undefined) =>
    low !== undefined && high !== undefined && low.compare(high) > 0;
  if (above(min, max)) {
    errors.invalid(`${at}.min[${name}]`, min, `min value ${min} is greater than max value ${max}`);
  }
  const requestPath = `${at}.defaultRequest[${name}]`;
  const ofRequest = `default request value ${request}`;
  if (above(min, request)) {
    errors.invalid(requestPath, request, `min value ${min} is greater than ${ofRequest}`);
  }
  if (above(request, max)) {
    errors.invalid(requestPath, request, `${ofRequest} is greater than max value ${max}`);
  }
  if (above(request, standard)) {
    errors.invalid(requestPath, request, `${ofRequest} is greater than default limit value ${standard}`);
  }
  const path = `${at}.default[${name}]`;
  if (above(min, standard)) {
    errors.invalid(path, min, `min value ${min} is greater than default value ${standard}`);
  }
  if (above(standard, max)) {
    errors.invalid(path, max, `default value ${standard} is greater than max value ${max}`);
  }
  const ratio = get("maxLimitRequestRatio");
  if (ratio && ratio.compare(Quantity.ofInteger(1)) < 0) {
    errors.invalid(`${at}.maxLimitRequestRatio[${name}]`, ratio, `ratio ${ratio} is less than 1`);
  }
}

const SCOPES = [
  "BestEffort",
  "CrossNamespacePodAffinity",
  "NotBestEffort",
  "NotTerminating",
  "PriorityClass",
  "Terminating",
  "VolumeAttributesClass",
];

export function validateResourceQuota(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  for (const [name, value] of Object.entries(objectIn(object.spec, "hard"))) {
    const at = `spec.hard[${name}]`;
    if (validateQuotaName(name, at, errors)) validateAmount(name, value, at, errors);
  }
  const scopes = stringsIn(object.spec, "scopes");
  for (const scope of scopes) {
    if (!SCOPES.includes(scope)) errors.invalid("spec.scopes", scopes, "unsupported scope");
  }
  const conflicts = [
    ["BestEffort", "NotBestEffort"],
    ["Terminating", "NotTerminating"],
  ] as const;
  for (const [a, b] of conflicts) {
    if (scopes.includes(a) && scopes.includes(b)) errors.invalid("spec.scopes", scopes, "conflicting scopes");
  }
  if (hasField(object.spec, "scopeSelector")) validateScopeSelector(object.spec ?? {}, errors);
  return errors.list;
}

/** Scopes that an object is in or not; the others have values. */
const EXISTING_SCOPES = SCOPES.filter((name) => name !== "PriorityClass" && name !== "VolumeAttributesClass");

/** Compat: field errors name the list, not the place in it. */
function validateScopeSelector(spec: JsonObject, errors: FieldErrors): void {
  const path = "spec.scopeSelector.matchExpressions";
  objectsIn(objectIn(spec, "scopeSelector"), "matchExpressions").forEach((requirement) => {
    const scope = stringIn(requirement, "scopeName");
    const operator = stringIn(requirement, "operator");
    const values = stringsIn(requirement, "values");
    if (!SCOPES.includes(scope)) errors.invalid(`${path}.scopeName`, scope, "unsupported scope");
    if (EXISTING_SCOPES.includes(scope) && operator !== "Exists") {
      const names = "Terminating, NotTerminating, BestEffort, NotBestEffort";
      const whole = names.replaceAll(/\w+/g, (name) => `ResourceQuotaScope${name}`);
      const last = "ResourceQuotaScopeCrossNamespacePodAffinity";
      const text = `must be 'Exists' when scope is any of ${whole} or ${last}`;
      errors.invalid(`${path}.operator`, operator, text);
    }
    if (operator === "In" || operator === "NotIn") {
      const text = "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
      if (values.length === 0) errors.required(`${path}.values`, text);
    } else if (operator === "Exists" || operator === "DoesNotExist") {
      const text = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
      if (values.length > 0) errors.invalid(`${path}.values`, values, text);
    } else errors.invalid(`${path}.operator`, operator, "not a valid selector operator");
  });
}

/** A standard resource, a count of objects (`count/pods`), or one with a domain. */
function validateQuotaName(name: string, field: string, errors: FieldErrors): boolean {
  const bad = checkQualifiedName(name);
  for (const text of bad) errors.invalid(field, name, text);
  if (bad.length > 0) return false;
  if (name.includes("/") || /^(requests\.|limits\.|hugepages-|count\/)/.test(name)) return true;
  const nameErrors = new FieldErrors();
  if (validateResourceName(name, field, nameErrors)) return true;
  errors.addAll(nameErrors.list);
  errors.invalid(field, name, "must be a standard resource for quota");
  return false;
}

export function validateResourceQuotaUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const scopes = [...stringsIn(next.spec, "scopes")].sort();
  if (!jsonEqual(scopes, [...stringsIn(current.spec, "scopes")].sort())) {
    errors.invalid("spec.scopes", stringsIn(next.spec, "scopes"), "field is immutable");
  }
  return [...validateResourceQuota(next), ...errors.list];
}

/** Validates the resource names and quantities of status.hard and status.used. */
export const validateResourceQuotaStatus: StatusValidator = (next) => {
  const errors = new FieldErrors();
  for (const part of ["hard", "used"]) {
    for (const [name, value] of Object.entries(objectIn(next.status, part))) {
      const at = `status.${part}[${name}]`;
      validateQuotaName(name, at, errors);
      validateAmount(name, value, at, errors);
    }
  }
  return errors.list;
};
