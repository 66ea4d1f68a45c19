/** Defaults of autoscaling/v2 and v1. The v1 target of 80 % CPU comes from conversion. */
import { type Defaulters, fillNil } from "@quorate/schema";
import type {
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerBehavior,
} from "@quorate/schema/api/autoscaling/v2";
import { cpuMetric } from "./metric-sources.ts";

const PERIOD_SECONDS = 15;

function autoscalerV2({ spec }: HorizontalPodAutoscaler): void {
  fillNil(spec, "minReplicas", 1);
  if (!spec.metrics?.length) spec.metrics = [cpuMetric()];
  if (spec.behavior) fillBehavior(spec.behavior);
}

/** Fills in both directions. */
export function fillBehavior(behavior: HorizontalPodAutoscalerBehavior): void {
  behavior.scaleUp = {
    stabilizationWindowSeconds: 0,
    selectPolicy: "Max",
    policies: [
      { type: "Pods", value: 4, periodSeconds: PERIOD_SECONDS },
      { type: "Percent", value: 100, periodSeconds: PERIOD_SECONDS },
    ],
    ...behavior.scaleUp,
  };
  behavior.scaleDown = {
    selectPolicy: "Max",
    policies: [{ type: "Percent", value: 100, periodSeconds: PERIOD_SECONDS }],
    ...behavior.scaleDown,
  };
}

/** Defaulters of autoscaling, by model. */
export const autoscalingDefaults: Defaulters = {
  "io.k8s.api.autoscaling.v1.HorizontalPodAutoscaler": ({ spec }) => fillNil(spec, "minReplicas", 1),
  "io.k8s.api.autoscaling.v2.HorizontalPodAutoscaler": autoscalerV2,
};
