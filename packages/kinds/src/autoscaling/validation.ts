/** Validation of HorizontalPodAutoscalers. */
import { lookupTable } from "@quorate/base";
import {
  checkPathSegment,
  type FieldError,
  fieldOf,
  hasField,
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  Quantity,
  stringIn,
} from "@quorate/object";
import { FieldErrors, POINTER } from "@quorate/schema";
import { validateContainerResourceName } from "../core/pod/validation/resources.ts";
import type { StatusValidator } from "../generic/validation.ts";

const SOURCES: Readonly<Record<string, string>> = lookupTable({
  ContainerResource: "containerResource",
  External: "external",
  Object: "object",
  Pods: "pods",
  Resource: "resource",
});

/** An update may keep a target that an older version accepted. */
function keepsTarget(target: JsonObject, current: KubernetesObject | undefined): boolean {
  if (!current) return false;
  const before = objectIn(current.spec, "scaleTargetRef");
  return ["kind", "apiVersion"].every((key) => stringIn(before, key) === stringIn(target, key));
}

function validateTargetVersion(target: JsonObject, errors: FieldErrors): void {
  const version = stringIn(target, "apiVersion");
  const field = "spec.scaleTargetRef.apiVersion";
  const parts = version.split("/");
  if (parts.length > 2) errors.invalid(field, version, `unexpected GroupVersion string: ${version}`);
  // The only kind of the core group with a scale.
  else if ((parts.length < 2 || parts[0] === "") && stringIn(target, "kind") !== "ReplicationController") {
    errors.invalid(field, version, "apiVersion must specify API group");
  }
}

/** Field errors of an autoscaler; `current` on an update. */
export function validateAutoscaler(object: KubernetesObject, current?: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  const max = numberIn(spec, "maxReplicas");
  if (hasField(spec, "minReplicas")) {
    const min = numberIn(spec, "minReplicas");
    if (min < 0) errors.invalid("spec.minReplicas", min, "must be greater than or equal to 0");
  }
  if (max === 0) errors.required("spec.maxReplicas");
  if (max < 0) errors.invalid("spec.maxReplicas", max, "must be greater than or equal to 1");
  if (hasField(spec, "minReplicas") && max < numberIn(spec, "minReplicas")) {
    errors.invalid("spec.maxReplicas", max, "must be greater than or equal to `minReplicas`");
  }
  const target = objectIn(spec, "scaleTargetRef");
  for (const key of ["kind", "name"]) {
    errors.requiredString(target, key, "spec.scaleTargetRef", checkPathSegment);
  }
  if (!keepsTarget(target, current)) validateTargetVersion(target, errors);
  const metrics = objectsIn(spec, "metrics");
  metrics.forEach((metric, index) => {
    validateMetric(metric, `spec.metrics[${index}]`, errors);
  });
  const toZero = hasField(spec, "minReplicas") && numberIn(spec, "minReplicas") === 0;
  if (toZero && !metrics.some((metric) => ["Object", "External"].includes(stringIn(metric, "type")))) {
    const text = "must specify at least one Object or External metric to support scaling to zero replicas";
    errors.forbidden("spec.metrics", text);
  }
  validateBehavior(objectIn(spec, "behavior"), errors);
  return errors.list;
}

function validateMetric(metric: JsonObject, field: string, errors: FieldErrors): void {
  const type = stringIn(metric, "type");
  if (type === "") errors.required(`${field}.type`, "must specify a metric source type");
  if (!SOURCES[type]) errors.notSupported(`${field}.type`, type, Object.keys(SOURCES));
  for (const [kind, key] of Object.entries(SOURCES)) {
    if (kind === type) {
      if (!hasField(metric, key)) {
        errors.required(`${field}.${key}`, "must populate information for the given metric source");
      } else validateSource(kind, objectIn(metric, key), `${field}.${key}`, errors);
    } else if (SOURCES[type] && hasField(metric, key)) {
      errors.forbidden(`${field}.${key}`, "must populate the given metric source only");
    }
  }
}

function validateSource(kind: string, source: JsonObject, field: string, errors: FieldErrors): void {
  const target = objectIn(source, "target");
  if (kind === "Resource" || kind === "ContainerResource") {
    const name = stringIn(source, "name");
    if (name === "") errors.required(`${field}.name`, "must specify a resource name");
    if (kind === "ContainerResource") validateContainerSource(source, field, errors);
  } else {
    const name = stringIn(objectIn(source, "metric"), "name");
    if (name === "") errors.required(`${field}.metric.name`, "must specify a metric name");
    else errors.string(`${field}.metric.name`, name, checkPathSegment);
    if (kind === "Object") {
      for (const key of ["kind", "name"]) {
        const described = objectIn(source, "describedObject");
        errors.requiredString(described, key, `${field}.describedObject`, checkPathSegment);
      }
    }
  }
  validateTarget(target, `${field}.target`, errors);
  const average = hasField(target, "averageValue");
  if (kind === "Resource" || kind === "ContainerResource") {
    const utilization = hasField(target, "averageUtilization");
    if (!average && !utilization) {
      const text = "must set either a target raw value or a target utilization";
      errors.required(`${field}.target.averageUtilization`, text);
    } else if (average && utilization) {
      const text = "may not set both a target raw value and a target utilization";
      errors.forbidden(`${field}.target.averageValue`, text);
    }
  } else if (kind === "Pods") {
    if (!average) {
      errors.required(`${field}.target.averageValue`, "must specify a positive target averageValue");
    }
  } else if (!average && !hasField(target, "value")) {
    const text =
      kind === "Object"
        ? "must set either a target value or averageValue"
        : "must set either a target value for metric or a per-pod target";
    errors.required(`${field}.target.averageValue`, text);
  }
}

function validateContainerSource(source: JsonObject, field: string, errors: FieldErrors): void {
  const name = stringIn(source, "name");
  if (name !== "") validateContainerResourceName(name, `${field}.name`, errors);
  const container = stringIn(source, "container");
  if (container === "") errors.required(`${field}.container`, "must specify a container");
  else errors.label(`${field}.container`, container);
}

function validateTarget(target: JsonObject, field: string, errors: FieldErrors): void {
  const type = stringIn(target, "type");
  if (type === "") errors.required(`${field}.type`, "must specify a metric target type");
  if (!["Utilization", "Value", "AverageValue"].includes(type)) {
    errors.invalid(`${field}.type`, type, "must be either Utilization, Value, or AverageValue");
  }
  for (const key of ["value", "averageValue"]) {
    const value = fieldOf(target, key);
    if (value !== undefined && Quantity.parse(value as string).sign <= 0) {
      errors.invalid(`${field}.${key}`, value, "must be positive");
    }
  }
  if (hasField(target, "averageUtilization")) errors.positive(target, "averageUtilization", field);
}

const STABILIZATION_SECONDS_MAX = 3600;
const PERIOD_SECONDS_MAX = 1800;

function validateBehavior(behavior: JsonObject, errors: FieldErrors): void {
  for (const direction of ["scaleUp", "scaleDown"]) {
    if (!hasField(behavior, direction)) continue;
    const rules = objectIn(behavior, direction);
    const at = `spec.behavior.${direction}`;
    const seconds = numberIn(rules, "stabilizationWindowSeconds");
    const path = `${at}.stabilizationWindowSeconds`;
    if (seconds < 0) errors.invalid(path, seconds, "must be greater than or equal to zero");
    if (seconds > STABILIZATION_SECONDS_MAX) {
      errors.invalid(path, seconds, `must be less than or equal to ${STABILIZATION_SECONDS_MAX}`);
    }
    errors.oneOf(rules, "selectPolicy", at, ["Disabled", "Max", "Min"], POINTER);
    const policies = objectsIn(rules, "policies");
    if (policies.length === 0) errors.required(`${at}.policies`, "must specify at least one Policy");
    policies.forEach((policy, index) => {
      const item = `${at}.policies[${index}]`;
      const type = stringIn(policy, "type");
      const period = numberIn(policy, "periodSeconds");
      if (type !== "Pods" && type !== "Percent") {
        errors.notSupported(`${item}.type`, type, ["Percent", "Pods"]);
      }
      if (numberIn(policy, "value") <= 0) {
        errors.invalid(`${item}.value`, numberIn(policy, "value"), "must be greater than zero");
      }
      if (period <= 0) errors.invalid(`${item}.periodSeconds`, period, "must be greater than zero");
      if (period > PERIOD_SECONDS_MAX) {
        const text = `must be less than or equal to ${PERIOD_SECONDS_MAX}`;
        errors.invalid(`${item}.periodSeconds`, period, text);
      }
    });
  }
}

/** Replica counts and observed generations are not negative. */
export const validateAutoscalerStatus: StatusValidator = ({ status }) => {
  const errors = new FieldErrors();
  objectsIn(status, "conditions").forEach((condition, index) => {
    errors.nonNegative(condition, "observedGeneration", `status.conditions[${index}]`);
  });
  for (const key of ["currentReplicas", "desiredReplicas"]) errors.nonNegative(status, key, "status");
  return errors.list;
};
