/** Create and update strategy of HorizontalPodAutoscalers. */
import { semanticEqual } from "@quorate/object";
import type { KindRules } from "@quorate/schema";
import type { HorizontalPodAutoscaler } from "@quorate/schema/api/autoscaling/v2";
import { dropRoundTripAnnotations } from "./conversion.ts";

/** The generation follows the spec only under the gate HPAGeneration. */
export const autoscalerStrategy: KindRules<HorizontalPodAutoscaler> = {
  settle: dropRoundTripAnnotations,
  prepareCreate(autoscaler, { gates }) {
    dropRoundTripAnnotations(autoscaler);
    if (gates.isEnabled("HPAGeneration")) autoscaler.metadata.generation = 1;
  },
  prepareUpdate(next, current, { gates }) {
    dropRoundTripAnnotations(next);
    if (gates.isEnabled("HPAGeneration") && !semanticEqual(next.spec, current.spec)) {
      next.metadata.generation = (current.metadata.generation ?? 0) + 1;
    }
  },
};
