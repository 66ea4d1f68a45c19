/** Sets a condition in the status of a pod or a PodDisruptionBudget. */
import { type JsonObject, objectsIn } from "@quorate/object";

/** It keeps the place of the former one of its type, and that one's time unless its status changes. */
export function setCondition(status: JsonObject, condition: JsonObject): void {
  const conditions = [...objectsIn(status, "conditions")];
  const index = conditions.findIndex(({ type }) => type === condition.type);
  const former = conditions[index];
  conditions[index < 0 ? conditions.length : index] =
    former !== undefined && former.status === condition.status
      ? { ...condition, lastTransitionTime: former.lastTransitionTime ?? null }
      : condition;
  status.conditions = conditions;
}
