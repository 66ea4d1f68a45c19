/** Sets a condition in an object's status. */

import { objectsIn } from "./json-read.ts";
import type { JsonObject } from "./kubernetes-object.ts";

/**
 * It keeps the place of the former one of its type, and that one's time unless its status changes. `status`
 * gets a new list. Returns false if the former one had the same status, reason and message.
 */
export function setCondition(status: JsonObject, condition: JsonObject): boolean {
  const conditions = [...objectsIn(status, "conditions")];
  const index = conditions.findIndex(({ type }) => type === condition.type);
  const former = conditions[index];
  conditions[index < 0 ? conditions.length : index] =
    former !== undefined && former.status === condition.status
      ? { ...condition, lastTransitionTime: former.lastTransitionTime ?? null }
      : condition;
  status.conditions = conditions;
  return ["status", "reason", "message"].some((field) => former?.[field] !== condition[field]);
}
