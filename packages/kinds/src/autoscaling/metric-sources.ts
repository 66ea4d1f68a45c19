/** A metric is a union: its type names the field that holds its source. */
import { lookupTable } from "@quorate/base";
import type { MetricSpec } from "@quorate/schema/api/autoscaling/v2";

const SOURCE_KEYS: Readonly<Record<string, Exclude<keyof MetricSpec, "type">>> = lookupTable({
  ContainerResource: "containerResource",
  External: "external",
  Object: "object",
  Pods: "pods",
  Resource: "resource",
});

/** In alphabetical order. */
export const METRIC_TYPES = Object.keys(SOURCE_KEYS);

/** The field for a type; undefined for an unknown type. */
export function sourceKeyOf(type: string): (typeof SOURCE_KEYS)[string] | undefined {
  return SOURCE_KEYS[type];
}

/** The metric of an autoscaler that names none: 80 % CPU. */
export function cpuMetric(averageUtilization = 80): MetricSpec {
  return { type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization } } };
}
