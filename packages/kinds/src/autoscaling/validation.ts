/** Validation of HorizontalPodAutoscalers, in the form of autoscaling/v2. */
import { checkPathSegment, type FieldError, Quantity } from "@quorate/object";
import { FieldErrors, POINTER, type StrategyContext } from "@quorate/schema";
import type {
  CrossVersionObjectReference,
  HorizontalPodAutoscaler,
  HPAScalingRules,
  MetricIdentifier,
  MetricSpec,
  MetricTarget,
} from "@quorate/schema/api/autoscaling/v2";
import { validateContainerResourceName } from "../core/pod/validation/resources.ts";
import { METRIC_TYPES, sourceKeyOf } from "./metric-sources.ts";

const STABILIZATION_SECONDS_MAX = 3600;
const PERIOD_SECONDS_MAX = 1800;

/** An update may keep a minReplicas of 0, and apiVersions that older releases accepted. */
export function validateAutoscaler(
  { spec }: HorizontalPodAutoscaler,
  current: HorizontalPodAutoscaler | undefined,
  { gates }: StrategyContext,
): FieldError[] {
  const errors = new FieldErrors();
  const { minReplicas = 1, maxReplicas, scaleTargetRef: target, metrics = [] } = spec;
  const old = current?.spec;
  const lowest = gates.isEnabled("HPAScaleToZero") || old?.minReplicas === 0 ? 0 : 1;
  if (minReplicas < lowest)
    errors.invalid("spec.minReplicas", minReplicas, `must be greater than or equal to ${lowest}`);
  if (!gates.hasChange("PreciseErrorTypes")) {
    if (maxReplicas < 1) errors.invalid("spec.maxReplicas", maxReplicas, "must be greater than 0");
  } else if (maxReplicas === 0) errors.required("spec.maxReplicas", "must be set and greater than 0");
  else if (maxReplicas < 0)
    errors.invalid("spec.maxReplicas", maxReplicas, "must be greater than or equal to 1");
  if (maxReplicas < minReplicas) {
    errors.invalid("spec.maxReplicas", maxReplicas, "must be greater than or equal to `minReplicas`");
  }
  const isSameKind =
    old?.scaleTargetRef.kind === target.kind && old.scaleTargetRef.apiVersion === target.apiVersion;
  // The only kind of the core group with a scale subresource.
  const needsGroup = target.kind !== "ReplicationController";
  validateReference(
    target,
    "spec.scaleTargetRef",
    isSameKind ? undefined : versionProblem(target, needsGroup),
    errors,
  );
  const hadBadVersion =
    old?.metrics?.some(({ object }) => object && versionProblem(object.describedObject)) ?? false;
  metrics.forEach((metric, index) => {
    validateMetric(metric, `spec.metrics[${index}]`, hadBadVersion, errors);
  });
  if (minReplicas === 0 && !metrics.some(({ type }) => type === "Object" || type === "External")) {
    const detail = "must specify at least one Object or External metric to support scaling to zero replicas";
    errors.forbidden("spec.metrics", detail);
  }
  for (const direction of ["scaleUp", "scaleDown"] as const) {
    const rules = spec.behavior?.[direction];
    if (rules) validateScalingRules(rules, `spec.behavior.${direction}`, errors);
  }
  return errors.list;
}

function versionProblem(
  { apiVersion = "" }: CrossVersionObjectReference,
  needsGroup = false,
): string | undefined {
  const parts = apiVersion.split("/");
  if (parts.length > 2) return `unexpected GroupVersion string: ${apiVersion}`;
  return needsGroup && (parts.length < 2 || parts[0] === "")
    ? "apiVersion must specify API group"
    : undefined;
}

function validateReference(
  reference: CrossVersionObjectReference,
  field: string,
  problem: string | undefined,
  errors: FieldErrors,
): void {
  errors.requiredString(reference, "kind", field, checkPathSegment);
  errors.requiredString(reference, "name", field, checkPathSegment);
  if (problem !== undefined) errors.invalid(`${field}.apiVersion`, reference.apiVersion ?? "", problem);
}

function validateMetric(
  metric: MetricSpec,
  field: string,
  allowsBadVersion: boolean,
  errors: FieldErrors,
): void {
  const { type } = metric;
  const expected = sourceKeyOf(type);
  if (type === "") errors.required(`${field}.type`, "must specify a metric source type");
  if (!expected) errors.notSupported(`${field}.type`, type, METRIC_TYPES);
  validateFirstSource(metric, field, allowsBadVersion, errors);
  if (expected && !metric[expected]) {
    errors.required(`${field}.${expected}`, "must populate information for the given metric source");
  }
  const present = METRIC_TYPES.map((one) => sourceKeyOf(one)!).filter((key) => metric[key]);
  if (present.length < 2) return;
  for (const key of present) {
    if (key !== expected) errors.forbidden(`${field}.${key}`, "must populate the given metric source only");
  }
}

/** Compat: of several sources only one is validated, whatever the type says. */
function validateFirstSource(
  metric: MetricSpec,
  field: string,
  allowsBadVersion: boolean,
  errors: FieldErrors,
): void {
  const { object, external, pods, resource, containerResource } = metric;
  if (object) {
    const { describedObject, target } = object;
    const problem = allowsBadVersion ? undefined : versionProblem(describedObject);
    validateReference(describedObject, `${field}.object.describedObject`, problem, errors);
    validateNamedMetric(object, `${field}.object`, errors);
    if (!target.value && !target.averageValue) {
      errors.required(
        `${field}.object.target.averageValue`,
        "must set either a target value or averageValue",
      );
    }
  } else if (external) {
    const { value, averageValue } = external.target;
    const at = `${field}.external.target`;
    validateNamedMetric(external, `${field}.external`, errors);
    if (!value && !averageValue) {
      errors.required(`${at}.averageValue`, "must set either a target value for metric or a per-pod target");
    } else if (value && averageValue) {
      errors.forbidden(`${at}.value`, "may not set both a target value for metric and a per-pod target");
    }
  } else if (pods) {
    validateNamedMetric(pods, `${field}.pods`, errors);
    if (!pods.target.averageValue) {
      errors.required(`${field}.pods.target.averageValue`, "must specify a positive target averageValue");
    }
  } else if (resource) {
    if (resource.name === "") errors.required(`${field}.resource.name`, "must specify a resource name");
    validateResourceTarget(resource.target, `${field}.resource.target`, errors);
  } else if (containerResource) {
    const { name, container, target } = containerResource;
    const at = `${field}.containerResource`;
    if (name === "") errors.required(`${at}.name`, "must specify a resource name");
    else validateContainerResourceName(name, `${at}.name`, errors);
    if (container === "") errors.required(`${at}.container`, "must specify a container");
    else errors.label(`${at}.container`, container);
    validateResourceTarget(target, `${at}.target`, errors);
  }
}

function validateNamedMetric(
  { metric: { name }, target }: { metric: MetricIdentifier; target: MetricTarget },
  field: string,
  errors: FieldErrors,
): void {
  if (name === "") errors.required(`${field}.metric.name`, "must specify a metric name");
  else errors.string(`${field}.metric.name`, name, checkPathSegment);
  validateTarget(target, `${field}.target`, errors);
}

function validateResourceTarget(target: MetricTarget, field: string, errors: FieldErrors): void {
  validateTarget(target, field, errors);
  const hasUtilization = target.averageUtilization !== undefined;
  if (!hasUtilization && !target.averageValue) {
    errors.required(
      `${field}.averageUtilization`,
      "must set either a target raw value or a target utilization",
    );
  } else if (hasUtilization && target.averageValue) {
    errors.forbidden(`${field}.averageValue`, "may not set both a target raw value and a target utilization");
  }
}

function validateTarget(target: MetricTarget, field: string, errors: FieldErrors): void {
  const { type } = target;
  if (type === "") errors.required(`${field}.type`, "must specify a metric target type");
  if (!["Utilization", "Value", "AverageValue"].includes(type)) {
    errors.invalid(`${field}.type`, type, "must be either Utilization, Value, or AverageValue");
  }
  for (const key of ["value", "averageValue"] as const) {
    const value = target[key];
    if (value && Quantity.parse(value).sign <= 0)
      errors.invalid(`${field}.${key}`, value, "must be positive");
  }
  if (target.averageUtilization !== undefined) errors.positive(target, "averageUtilization", field);
}

function validateScalingRules(rules: HPAScalingRules, field: string, errors: FieldErrors): void {
  const { stabilizationWindowSeconds: seconds = 0, policies = [], tolerance } = rules;
  const window = `${field}.stabilizationWindowSeconds`;
  if (seconds < 0) errors.invalid(window, seconds, "must be greater than or equal to zero");
  if (seconds > STABILIZATION_SECONDS_MAX) {
    errors.invalid(window, seconds, `must be less than or equal to ${STABILIZATION_SECONDS_MAX}`);
  }
  errors.oneOf(rules, "selectPolicy", field, ["Disabled", "Max", "Min"], POINTER);
  if (policies.length === 0) errors.required(`${field}.policies`, "must specify at least one Policy");
  policies.forEach(({ type, value, periodSeconds }, index) => {
    const at = `${field}.policies[${index}]`;
    if (type !== "Pods" && type !== "Percent") errors.notSupported(`${at}.type`, type, ["Percent", "Pods"]);
    if (value <= 0) errors.invalid(`${at}.value`, value, "must be greater than zero");
    if (periodSeconds <= 0) errors.invalid(`${at}.periodSeconds`, periodSeconds, "must be greater than zero");
    if (periodSeconds > PERIOD_SECONDS_MAX) {
      errors.invalid(
        `${at}.periodSeconds`,
        periodSeconds,
        `must be less than or equal to ${PERIOD_SECONDS_MAX}`,
      );
    }
  });
  if (tolerance && Quantity.parse(tolerance).sign < 0) {
    errors.invalid(`${field}.tolerance`, tolerance, "must be greater than or equal to 0");
  }
}

/** Replica counts and observed generations are not negative. */
export function validateAutoscalerStatus({ status }: HorizontalPodAutoscaler): FieldError[] {
  const errors = new FieldErrors();
  status.conditions?.forEach((condition, index) => {
    errors.nonNegative(condition, "observedGeneration", `status.conditions[${index}]`);
  });
  errors.nonNegative(status, "currentReplicas", "status");
  errors.nonNegative(status, "desiredReplicas", "status");
  return errors.list;
}
