/** The `Available` condition of an APIService, with kube-apiserver's reasons and messages. */
import { formatTime, type JsonObject, type KubernetesObject, objectsIn } from "@quorate/object";

/** The content of the condition. */
export interface Availability {
  readonly status: "True" | "False" | "Unknown";
  readonly reason: string;
  readonly message: string;
}

/** The condition of local APIServices. */
export const LOCAL: Availability = {
  status: "True",
  reason: "Local",
  message: "Local APIServices are always available",
};

const TYPE = "Available";

/** Updates the status in place; false if unchanged. `lastTransitionTime` changes only with the status. */
export function setAvailability(apiService: KubernetesObject, wanted: Availability, nowMs: number): boolean {
  const conditions = objectsIn(apiService.status, "conditions");
  const at = conditions.findIndex(({ type }) => type === TYPE);
  const known = conditions[at];
  const { status, reason, message } = wanted;
  if (known?.status === status && known.reason === reason && known.message === message) return false;
  const since = known?.status === status ? known.lastTransitionTime : formatTime(nowMs);
  const condition: JsonObject = { type: TYPE, status, lastTransitionTime: since, reason, message };
  const others = at < 0 ? [...conditions, condition] : conditions.with(at, condition);
  apiService.status = { ...apiService.status, conditions: others };
  return true;
}
