/** The kinds of the autoscaling API group. */
import type { HorizontalPodAutoscaler as AutoscalerV1, Scale } from "@quorate/schema/api/autoscaling/v1";
import type { HorizontalPodAutoscaler } from "@quorate/schema/api/autoscaling/v2";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { onCreateAndUpdate } from "../generic/on-create-and-update.ts";
import { autoscalerCells, scaleCells } from "./columns.ts";
import { autoscalerToV1, autoscalerToV2 } from "./conversion.ts";
import { autoscalingDefaults } from "./defaults.ts";
import { autoscalerStrategy } from "./strategy.ts";
import { validateAutoscaler, validateAutoscalerStatus } from "./validation.ts";

/** The rules, columns and defaults of each kind. */
export const autoscalingGroup: ApiGroup = {
  name: "autoscaling",
  kinds: {
    HorizontalPodAutoscaler: defineKind<HorizontalPodAutoscaler>({
      ...autoscalerStrategy,
      ...onCreateAndUpdate(validateAutoscaler),
      validateStatus: validateAutoscalerStatus,
      columns: "Name/name Reference Targets MinPods MaxPods Replicas Age",
      cells: autoscalerCells,
    }),
    Scale: defineKind<Scale>({
      columns: "Name/name Desired:integer Available:integer Age",
      cells: scaleCells,
    }),
  },
  defaults: autoscalingDefaults,
  conversions: {
    "HorizontalPodAutoscaler autoscaling/v2 autoscaling/v1": (schema, object) =>
      autoscalerToV1(schema, object as HorizontalPodAutoscaler),
    "HorizontalPodAutoscaler autoscaling/v1 autoscaling/v2": (schema, object) =>
      autoscalerToV2(schema, object as AutoscalerV1),
  },
};
