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
import { Findings, POINTER } from "@quorate/schema";
import { validateContainerResourceName } from "../core/pod/validation/resources.ts";
import type { StatusValidator } from "../generic/validation.ts";

const SOURCES: Readonly<Record<string, string>> = lookupTable({
  ContainerResource: "containerResource",
  External: "external",
  Object: "object",
  Pods: "pods",
  Resource: "resource",
});

/** An update may leave what an older version took. */
function keepsTarget(target: JsonObject, current: KubernetesObject | undefined): boolean {
  if (!current) return false;
  const before = objectIn(current.spec, "scaleTargetRef");
  return ["kind", "apiVersion"].every((key) => stringIn(before, key) === stringIn(target, key));
}

function validateTargetVersion(target: JsonObject, findings: Findings): void {
  const version = stringIn(target, "apiVersion");
  const field = "spec.scaleTargetRef.apiVersion";
  const parts = version.split("/");
  if (parts.length > 2) findings.invalid(field, version, `unexpected GroupVersion string: ${version}`);
  // The only kind of the core group with a scale.
  else if ((parts.length < 2 || parts[0] === "") && stringIn(target, "kind") !== "ReplicationController") {
    findings.invalid(field, version, "apiVersion must specify API group");
  }
}

/** Findings of an autoscaler; `current` on an update. */
export function validateAutoscaler(object: KubernetesObject, current?: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const spec = object.spec ?? {};
  const max = numberIn(spec, "maxReplicas");
  if (hasField(spec, "minReplicas")) {
    const min = numberIn(spec, "minReplicas");
    if (min < 0) findings.invalid("spec.minReplicas", min, "must be greater than or equal to 0");
  }
  if (max === 0) findings.required("spec.maxReplicas");
  if (max < 0) findings.invalid("spec.maxReplicas", max, "must be greater than or equal to 1");
  if (hasField(spec, "minReplicas") && max < numberIn(spec, "minReplicas")) {
    findings.invalid("spec.maxReplicas", max, "must be greater than or equal to `minReplicas`");
  }
  const target = objectIn(spec, "scaleTargetRef");
  for (const key of ["kind", "name"]) {
    findings.requiredText(target, key, "spec.scaleTargetRef", checkPathSegment);
  }
  if (!keepsTarget(target, current)) validateTargetVersion(target, findings);
  const metrics = objectsIn(spec, "metrics");
  metrics.forEach((metric, index) => {
    validateMetric(metric, `spec.metrics[${index}]`, findings);
  });
  const toZero = hasField(spec, "minReplicas") && numberIn(spec, "minReplicas") === 0;
  if (toZero && !metrics.some((metric) => ["Object", "External"].includes(stringIn(metric, "type")))) {
    const text = "must specify at least one Object or External metric to support scaling to zero replicas";
    findings.forbidden("spec.metrics", text);
  }
  validateBehavior(objectIn(spec, "behavior"), findings);
  return findings.list;
}

function validateMetric(metric: JsonObject, field: string, findings: Findings): void {
  const type = stringIn(metric, "type");
  if (type === "") findings.required(`${field}.type`, "must specify a metric source type");
  if (!SOURCES[type]) findings.notSupported(`${field}.type`, type, Object.keys(SOURCES));
  for (const [kind, key] of Object.entries(SOURCES)) {
    if (kind === type) {
      if (!hasField(metric, key)) {
        findings.required(`${field}.${key}`, "must populate information for the given metric source");
      } else validateSource(kind, objectIn(metric, key), `${field}.${key}`, findings);
    } else if (SOURCES[type] && hasField(metric, key)) {
      findings.forbidden(`${field}.${key}`, "must populate the given metric source only");
    }
  }
}

function validateSource(kind: string, source: JsonObject, field: string, findings: Findings): void {
  const target = objectIn(source, "target");
  if (kind === "Resource" || kind === "ContainerResource") {
    const name = stringIn(source, "name");
    if (name === "") findings.required(`${field}.name`, "must specify a resource name");
    if (kind === "ContainerResource") validateContainerSource(source, field, findings);
  } else {
    const name = stringIn(objectIn(source, "metric"), "name");
    if (name === "") findings.required(`${field}.metric.name`, "must specify a metric name");
    else findings.text(`${field}.metric.name`, name, checkPathSegment);
    if (kind === "Object") {
      for (const key of ["kind", "name"]) {
        const described = objectIn(source, "describedObject");
        findings.requiredText(described, key, `${field}.describedObject`, checkPathSegment);
      }
    }
  }
  validateTarget(target, `${field}.target`, findings);
  const average = hasField(target, "averageValue");
  if (kind === "Resource" || kind === "ContainerResource") {
    const utilization = hasField(target, "averageUtilization");
    if (!average && !utilization) {
      const text = "must set either a target raw value or a target utilization";
      findings.required(`${field}.target.averageUtilization`, text);
    } else if (average && utilization) {
      const text = "may not set both a target raw value and a target utilization";
      findings.forbidden(`${field}.target.averageValue`, text);
    }
  } else if (kind === "Pods") {
    if (!average) {
      findings.required(`${field}.target.averageValue`, "must specify a positive target averageValue");
    }
  } else if (!average && !hasField(target, "value")) {
    const text =
      kind === "Object"
        ? "must set either a target value or averageValue"
        : "must set either a target value for metric or a per-pod target";
    findings.required(`${field}.target.averageValue`, text);
  }
}

function validateContainerSource(source: JsonObject, field: string, findings: Findings): void {
  const name = stringIn(source, "name");
  if (name !== "") validateContainerResourceName(name, `${field}.name`, findings);
  const container = stringIn(source, "container");
  if (container === "") findings.required(`${field}.container`, "must specify a container");
  else findings.label(`${field}.container`, container);
}

function validateTarget(target: JsonObject, field: string, findings: Findings): void {
  const type = stringIn(target, "type");
  if (type === "") findings.required(`${field}.type`, "must specify a metric target type");
  if (!["Utilization", "Value", "AverageValue"].includes(type)) {
    findings.invalid(`${field}.type`, type, "must be either Utilization, Value, or AverageValue");
  }
  for (const key of ["value", "averageValue"]) {
    const value = fieldOf(target, key);
    if (value !== undefined && Quantity.parse(value as string).sign <= 0) {
      findings.invalid(`${field}.${key}`, value, "must be positive");
    }
  }
  if (hasField(target, "averageUtilization")) findings.positive(target, "averageUtilization", field);
}

const STABILIZATION_SECONDS_MAX = 3600;
const PERIOD_SECONDS_MAX = 1800;

function validateBehavior(behavior: JsonObject, findings: Findings): void {
  for (const direction of ["scaleUp", "scaleDown"]) {
    if (!hasField(behavior, direction)) continue;
    const rules = objectIn(behavior, direction);
    const at = `spec.behavior.${direction}`;
    const seconds = numberIn(rules, "stabilizationWindowSeconds");
    const path = `${at}.stabilizationWindowSeconds`;
    if (seconds < 0) findings.invalid(path, seconds, "must be greater than or equal to zero");
    if (seconds > STABILIZATION_SECONDS_MAX) {
      findings.invalid(path, seconds, `must be less than or equal to ${STABILIZATION_SECONDS_MAX}`);
    }
    findings.oneOf(rules, "selectPolicy", at, ["Disabled", "Max", "Min"], POINTER);
    const policies = objectsIn(rules, "policies");
    if (policies.length === 0) findings.required(`${at}.policies`, "must specify at least one Policy");
    policies.forEach((policy, index) => {
      const item = `${at}.policies[${index}]`;
      const type = stringIn(policy, "type");
      const period = numberIn(policy, "periodSeconds");
      if (type !== "Pods" && type !== "Percent") {
        findings.notSupported(`${item}.type`, type, ["Percent", "Pods"]);
      }
      if (numberIn(policy, "value") <= 0) {
        findings.invalid(`${item}.value`, numberIn(policy, "value"), "must be greater than zero");
      }
      if (period <= 0) findings.invalid(`${item}.periodSeconds`, period, "must be greater than zero");
      if (period > PERIOD_SECONDS_MAX) {
        const text = `must be less than or equal to ${PERIOD_SECONDS_MAX}`;
        findings.invalid(`${item}.periodSeconds`, period, text);
      }
    });
  }
}

/** Replica counts and observed generations are not negative. */
export const validateAutoscalerStatus: StatusValidator = ({ status }) => {
  const findings = new Findings();
  objectsIn(status, "conditions").forEach((condition, index) => {
    findings.nonNegative(condition, "observedGeneration", `status.conditions[${index}]`);
  });
  for (const key of ["currentReplicas", "desiredReplicas"]) findings.nonNegative(status, key, "status");
  return findings.list;
};
