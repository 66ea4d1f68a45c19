/** Sets a condition in a pod's status: its time changes only where its status does. */
import { formatTime, type JsonObject, setCondition } from "@quorate/object";

/** A condition to be set; its times are filled in. */
export interface PodCondition {
  readonly type: string;
  readonly status: "True" | "False" | "Unknown";
  readonly reason?: string;
  readonly message?: string;
}

/** `status` is changed. `nowMs` is milliseconds since the epoch. */
export function setPodCondition(status: JsonObject, condition: PodCondition, nowMs: number): void {
  setCondition(status, {
    type: condition.type,
    status: condition.status,
    lastProbeTime: null,
    lastTransitionTime: formatTime(nowMs),
    ...(condition.reason ? { reason: condition.reason } : {}),
    ...(condition.message ? { message: condition.message } : {}),
  });
}
