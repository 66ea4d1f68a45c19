/**
 * Conversion of HorizontalPodAutoscalers: autoscaling/v1 has only CPU utilization, so the other v2 fields
 * round-trip through annotations.
 */
import {
  goJson,
  isObject,
  type JsonObject,
  type JsonValue,
  type ObjectMeta,
  parseJson,
  setOwn,
} from "@quorate/object";
import { checkObject, type SchemaRegistry } from "@quorate/schema";
import type * as v1 from "@quorate/schema/api/autoscaling/v1";
import type * as v2 from "@quorate/schema/api/autoscaling/v2";
import { internalForm } from "../generic/internal-form.ts";
import { metricSpecToV1, metricSpecToV2, metricStatusToV1, metricStatusToV2 } from "./metric-conversion.ts";
import { cpuMetric } from "./metric-sources.ts";

const PREFIX = "autoscaling.alpha.kubernetes.io/";
const METRICS = `${PREFIX}metrics`;
const BEHAVIOR = `${PREFIX}behavior`;
const CURRENT_METRICS = `${PREFIX}current-metrics`;
const CONDITIONS = `${PREFIX}conditions`;
const ROUND_TRIP = [
  METRICS,
  BEHAVIOR,
  CURRENT_METRICS,
  CONDITIONS,
  `${PREFIX}scale-down-tolerance`,
  `${PREFIX}scale-up-tolerance`,
];

/** The types of the annotations that hold a list. */
interface ListItems {
  MetricSpec: v1.MetricSpec;
  MetricStatus: v1.MetricStatus;
  HorizontalPodAutoscalerCondition: v1.HorizontalPodAutoscalerCondition;
}

/** v2 to v1. The result is not normalised. */
export function autoscalerToV1(
  schema: SchemaRegistry,
  object: v2.HorizontalPodAutoscaler,
): v1.HorizontalPodAutoscaler {
  const { metrics = [], behavior, ...spec } = object.spec;
  const { currentMetrics, conditions = [], currentReplicas = 0, ...status } = object.status;
  const targetOf = (metric: v2.MetricSpec) =>
    isCpu(metric) ? metric.resource?.target.averageUtilization : undefined;
  const currentOf = (metric: v2.MetricStatus) =>
    isCpu(metric) ? metric.resource?.current.averageUtilization : undefined;
  const annotations = withoutRoundTrip(object.metadata);
  const annotate = <Type extends keyof ListItems>(key: string, type: Type, items: ListItems[Type][]) => {
    if (items.length > 0)
      annotations[key] = goJson(items.map((item) => normalize(schema, `v1.${type}`, item)));
  };
  annotate(METRICS, "MetricSpec", metrics.filter((one) => targetOf(one) === undefined).map(metricSpecToV1));
  annotate(CURRENT_METRICS, "MetricStatus", currentMetrics?.map(metricStatusToV1) ?? []);
  annotate(CONDITIONS, "HorizontalPodAutoscalerCondition", conditions);
  if (behavior) {
    annotations[BEHAVIOR] = goJson(
      internalForm({ scaleUp: allFields(behavior.scaleUp), scaleDown: allFields(behavior.scaleDown) }),
    );
  }
  const isSet = (utilization: number | undefined) => utilization !== undefined;
  return {
    ...object,
    metadata: { ...object.metadata, annotations },
    spec: { ...spec, targetCPUUtilizationPercentage: metrics.map(targetOf).find(isSet) },
    status: {
      ...status,
      currentReplicas,
      currentCPUUtilizationPercentage: currentMetrics?.map(currentOf).findLast(isSet),
    },
  };
}

/**
 * v1 to v2. The result is not normalised. An annotation that can't be read is dropped; `schema` may be left
 * out if the server wrote them.
 */
export function autoscalerToV2(
  schema: SchemaRegistry | undefined,
  object: v1.HorizontalPodAutoscaler,
): v2.HorizontalPodAutoscaler {
  const { targetCPUUtilizationPercentage: target, ...spec } = object.spec;
  const { currentCPUUtilizationPercentage: averageUtilization, ...status } = object.status;
  const { annotations = {} } = object.metadata;
  const listIn = <Type extends keyof ListItems>(key: string, type: Type) =>
    read(annotations[key], (items) =>
      (items as JsonValue[]).map((item) => normalize(schema, `v1.${type}`, item) as ListItems[Type]),
    );
  const dropsZero = schema?.gates.hasChange("ZeroTargetValueDropped") ?? true;
  const metrics = listIn(METRICS, "MetricSpec")?.map((one) => metricSpecToV2(one, dropsZero)) ?? [];
  if (target !== undefined || metrics.length === 0) metrics.push(cpuMetric(target));
  const behavior = read(
    annotations[BEHAVIOR],
    (value): v2.HorizontalPodAutoscalerBehavior =>
      normalize(schema, "v2.HorizontalPodAutoscalerBehavior", uncapitalize(value)),
  );
  const cpu = { type: "Resource", resource: { name: "cpu", current: { averageUtilization } } };
  return {
    ...object,
    metadata: { ...object.metadata, annotations: withoutRoundTrip(object.metadata) },
    spec: { ...spec, metrics, behavior: behavior?.scaleUp || behavior?.scaleDown ? behavior : undefined },
    status: {
      ...status,
      currentMetrics:
        listIn(CURRENT_METRICS, "MetricStatus")?.map(metricStatusToV2) ??
        (averageUtilization === undefined ? null : [cpu]),
      conditions: listIn(CONDITIONS, "HorizontalPodAutoscalerCondition"),
    },
  };
}

/** In autoscaling/v2 the round-trip annotations mean nothing, and a write drops them. */
export function dropRoundTripAnnotations({ apiVersion, metadata }: v2.HorizontalPodAutoscaler): void {
  if (apiVersion !== "autoscaling/v2" || !metadata.annotations) return;
  metadata.annotations = withoutRoundTrip(metadata);
  if (Object.keys(metadata.annotations).length === 0) delete metadata.annotations;
}

/** Compat: kube-apiserver converts before it tracks fields, so a v1 writer owns the default target. */
export function settleAutoscaler(autoscaler: v2.HorizontalPodAutoscaler): void {
  dropRoundTripAnnotations(autoscaler);
  if (autoscaler.apiVersion !== "autoscaling/v1" || autoscaler.metadata.annotations?.[METRICS]) return;
  const { spec } = autoscaler as Pick<v1.HorizontalPodAutoscaler, "spec">;
  spec.targetCPUUtilizationPercentage ??= cpuMetric().resource?.target.averageUtilization;
}

function withoutRoundTrip(metadata: ObjectMeta): Record<string, string> {
  const annotations = { ...metadata.annotations };
  for (const key of ROUND_TRIP) delete annotations[key];
  return annotations;
}

function isCpu({ type, resource }: v2.MetricSpec | v2.MetricStatus): boolean {
  return type === "Resource" && resource?.name === "cpu";
}

/** Throws if the value does not fit the type. */
function normalize(schema: SchemaRegistry | undefined, type: string, value: unknown): JsonObject {
  if (!schema) return value as JsonObject;
  const table = schema.resolve(`io.k8s.api.autoscaling.${type}`);
  return checkObject(table, value, (ref) => schema.resolve(ref)).object;
}

function read<T>(annotation: string | undefined, decode: (value: JsonValue) => T): T | undefined {
  if (annotation === undefined) return undefined;
  try {
    return decode(parseJson(annotation) as JsonValue);
  } catch {
    return undefined;
  }
}

/** Compat: the behavior annotation holds kube-apiserver's internal type, which omits no field. */
function allFields(rules: v2.HPAScalingRules | undefined): JsonObject | undefined {
  if (!rules) return undefined;
  const { stabilizationWindowSeconds, selectPolicy, policies, tolerance } = rules;
  return { stabilizationWindowSeconds, selectPolicy, policies, tolerance };
}

function uncapitalize(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return value.map(uncapitalize);
  if (!isObject(value)) return value;
  const out: JsonObject = {};
  for (const [key, item] of Object.entries(value)) {
    setOwn(out, key.slice(0, 1).toLowerCase() + key.slice(1), uncapitalize(item ?? null));
  }
  return out;
}
