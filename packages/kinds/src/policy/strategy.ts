/** Create and update strategy of PodDisruptionBudgets. */
import { semanticEqual } from "@quorate/object";
import { type KindRules, pathSegmentName } from "@quorate/schema";
import type { PodDisruptionBudget } from "@quorate/schema/api/policy/v1";

/** Compat: the label with which an empty selector of policy/v1beta1, which matches no pod, was converted. */
const V1BETA1_LABEL = "pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match";
const MATCH_NONE = { matchExpressions: [{ key: V1BETA1_LABEL, operator: "Exists" }] };

/** The label is dropped from a selector that has other requirements too. */
function dropV1beta1Label({ spec: { selector } }: PodDisruptionBudget): void {
  if (!selector?.matchExpressions || semanticEqual(selector, MATCH_NONE)) return;
  selector.matchExpressions = selector.matchExpressions.filter(({ key }) => key !== V1BETA1_LABEL);
  if (selector.matchExpressions.length === 0) delete selector.matchExpressions;
}

/** The generation follows the spec as the client sent it. */
export const disruptionBudgetStrategy: KindRules<PodDisruptionBudget> = {
  generationOf: ["spec"],
  checkName: pathSegmentName,
  prepareCreate: dropV1beta1Label,
  prepareUpdate(next, current, { gates }) {
    if (!gates.hasChange("BudgetMarkerDroppedLate")) dropV1beta1Label(next);
    if (semanticEqual(next.spec.selector, current.spec.selector)) return;
    next.metadata.generation = (current.metadata.generation ?? 0) + 1;
    dropV1beta1Label(next);
  },
};
