/** Printer columns of HorizontalPodAutoscalers and Scales. */
import type { HorizontalPodAutoscaler as AutoscalerV1, Scale } from "@quorate/schema/api/autoscaling/v1";
import type { HorizontalPodAutoscaler, MetricSpec, MetricStatus } from "@quorate/schema/api/autoscaling/v2";
import { ageCell, type CellPrinter, nameOf } from "../generic/columns.ts";
import { autoscalerToV2 } from "./conversion.ts";
import { sourceKeyOf } from "./metric-sources.ts";

const METRICS_MAX = 2;
const UNKNOWN = "<unknown>";

/** The cells of a HorizontalPodAutoscaler, in the order of its columns. */
export const autoscalerCells: CellPrinter<HorizontalPodAutoscaler> = (object, nowMs) => {
  const isV1 = object.apiVersion === "autoscaling/v1";
  const autoscaler = isV1 ? autoscalerToV2(undefined, object as AutoscalerV1) : object;
  const { spec, status } = autoscaler;
  return [
    nameOf(autoscaler),
    `${spec.scaleTargetRef.kind}/${spec.scaleTargetRef.name}`,
    targetsCell(autoscaler),
    String(spec.minReplicas ?? "<unset>"),
    spec.maxReplicas,
    status.currentReplicas ?? 0,
    ageCell(autoscaler, nowMs),
  ];
};

function targetsCell({
  spec: { metrics = [] },
  status: { currentMetrics },
}: HorizontalPodAutoscaler): string {
  if (metrics.length === 0) return "<none>";
  const shown = metrics
    .slice(0, METRICS_MAX)
    .map((metric, index) => metricText(metric, currentMetrics?.[index]));
  return (
    shown.join(", ") + (metrics.length > METRICS_MAX ? ` + ${metrics.length - METRICS_MAX} more...` : "")
  );
}

/** `current/target`. A quantity that a reported status leaves out is printed as Go prints a nil one. */
function metricText(metric: MetricSpec, status: MetricStatus | undefined): string {
  const key = sourceKeyOf(metric.type);
  const source = key && metric[key];
  if (!source) return "<unknown type>";
  const { target } = source;
  const current = status?.[key]?.current;
  const pair = (field: "value" | "averageValue") =>
    `${current ? (current[field] ?? "<nil>") : UNKNOWN}/${target[field] ?? "<nil>"}`;
  if ("name" in source) {
    if (target.averageValue) return `${source.name}: ${pair("averageValue")}`;
    const percent = (value: number | undefined, absent: string) =>
      value === undefined ? absent : `${value}%`;
    return `${source.name}: ${percent(current?.averageUtilization, UNKNOWN)}/${percent(target.averageUtilization, "<auto>")}`;
  }
  if (key === "pods") return pair("averageValue");
  return target.averageValue
    ? `${current?.averageValue ?? UNKNOWN}/${target.averageValue} (avg)`
    : pair("value");
}

/** The cells of a Scale, in the order of its columns. */
export const scaleCells: CellPrinter<Scale> = (scale, nowMs) => [
  nameOf(scale),
  scale.spec.replicas ?? 0,
  scale.status.replicas,
  ageCell(scale, nowMs),
];
