/** The kinds of the autoscaling API group. */
import type { ApiGroup } from "../api-group.ts";
import { autoscalerCells, scaleCells } from "./columns.ts";
import { autoscalerToV1, autoscalerToV2 } from "./conversion.ts";
import { autoscalingDefaults } from "./defaults.ts";
import { validateAutoscaler, validateAutoscalerStatus } from "./validation.ts";

const AUTOSCALER_COLUMNS = "Name/name Reference Targets MinPods MaxPods Replicas Age";

/** The rules, columns and defaults of each kind. */
export const autoscalingGroup: ApiGroup = {
  name: "autoscaling",
  kinds: {
    HorizontalPodAutoscaler: {
      generationOf: ["spec"],
      validate: (object) => validateAutoscaler(object),
      validateUpdate: validateAutoscaler,
      validateStatus: validateAutoscalerStatus,
      columns: AUTOSCALER_COLUMNS,
      cells: autoscalerCells,
    },
    Scale: {
      columns: "Name/name Desired:integer Available:integer Age",
      cells: scaleCells,
    },
  },
  defaults: autoscalingDefaults,
  conversions: {
    "HorizontalPodAutoscaler autoscaling/v2 autoscaling/v1": autoscalerToV1,
    "HorizontalPodAutoscaler autoscaling/v1 autoscaling/v2": autoscalerToV2,
  },
};
