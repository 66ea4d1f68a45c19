/** Create and update strategy of HorizontalPodAutoscalers. */
import { semanticEqual } from "@quorate/object";
import type { KindRules } from "@quorate/schema";
import type { HorizontalPodAutoscaler } from "@quorate/schema/api/autoscaling/v2";
import { dropRoundTripAnnotations, settleAutoscaler } from "./conversion.ts";
import { fillBehavior } from "./defaults.ts";

/**
 * A behavior from an annotation of autoscaling/v1 has no defaults yet. Compat: kube-apiserver adds them after
 * validation, so a direction without policies stays as it is, and is rejected.
 */
function normalize(autoscaler: HorizontalPodAutoscaler): void {
  dropRoundTripAnnotations(autoscaler);
  const { behavior } = autoscaler.spec;
  if (behavior && Object.values(behavior).every((rules) => rules.policies)) fillBehavior(behavior);
}

/** The generation follows the spec only under the gate HPAGeneration. */
export const autoscalerStrategy: KindRules<HorizontalPodAutoscaler> = {
  settle: settleAutoscaler,
  prepareCreate(autoscaler, { gates }) {
    normalize(autoscaler);
    if (gates.isEnabled("HPAGeneration")) autoscaler.metadata.generation = 1;
  },
  prepareUpdate(next, current, { gates }) {
    normalize(next);
    if (gates.isEnabled("HPAGeneration") && !semanticEqual(next.spec, current.spec)) {
      next.metadata.generation = (current.metadata.generation ?? 0) + 1;
    }
  },
  prepareSubresource: {
    status({ status }) {
      // Compat: an empty list comes back as null.
      if (status.currentMetrics?.length === 0) status.currentMetrics = null;
    },
  },
};
