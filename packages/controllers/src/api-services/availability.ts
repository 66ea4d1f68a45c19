/** The `Available` condition of an APIService, with kube-apiserver's reasons and messages. */
import { formatTime, type KubernetesObject, setCondition } from "@quorate/object";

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
  const { status, reason, message } = wanted;
  const next = { ...apiService.status };
  if (!setCondition(next, { type: TYPE, status, lastTransitionTime: formatTime(nowMs), reason, message }))
    return false;
  apiService.status = next;
  return true;
}
