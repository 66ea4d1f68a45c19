/** Validation of the times that one responder of an Eviction reports. */
import { parseTime, semanticEqual } from "@quorate/object";
import { type FieldErrors, IMMUTABLE } from "@quorate/schema";
import type { ResponderStatus } from "@quorate/schema/api/lifecycle/v1alpha1";

/** How far a client's clock may be off. */
export const CLOCK_SKEW_MS = 30_000;
const TEN_YEARS_MS = 10 * 365 * 24 * 3_600_000;
const PRESENT = "must be set to the present time";

/** What the validation has to know besides the status. */
export interface ResponderPlace {
  readonly old: ResponderStatus | undefined;
  readonly isActive: boolean;
  readonly nowMs: number;
}

/** Only the active responder may change its status. Tags keep startTime and completionTime once set. */
export function validateResponderStatus(
  status: ResponderStatus,
  field: string,
  errors: FieldErrors,
  { old, isActive, nowMs }: ResponderPlace,
): void {
  if (old && !isActive && !semanticEqual(status, old)) {
    errors.invalid(field, status, IMMUTABLE);
    return;
  }
  const { startTime, heartbeatTime, expectedCompletionTime: expected, completionTime } = status;
  const unlessPresent = (time: string) =>
    Math.abs(parseTime(time) - nowMs) < CLOCK_SKEW_MS ? undefined : PRESENT;
  const unlessStarted = (time: string) => {
    if (!startTime) return `cannot be set before ${field}.startTime is set`;
    return parseTime(time) < parseTime(startTime) ? `must occur after ${field}.startTime` : undefined;
  };
  const report = (key: keyof ResponderStatus, detail: string | undefined) => {
    if (detail !== undefined) errors.invalid(`${field}.${key}`, status[key], detail);
  };
  if (!old?.startTime) {
    if (startTime) report("startTime", unlessPresent(startTime));
    else if (isActive) errors.required(`${field}.startTime`, "is required for an active responder");
  }
  if (!heartbeatTime) {
    if (old?.heartbeatTime) errors.required(`${field}.heartbeatTime`, "is required once set");
  } else if (heartbeatTime !== old?.heartbeatTime) {
    const isEarlier =
      startTime && old?.heartbeatTime && parseTime(heartbeatTime) < parseTime(old.heartbeatTime);
    report(
      "heartbeatTime",
      isEarlier ? "cannot be decreased" : (unlessStarted(heartbeatTime) ?? unlessPresent(heartbeatTime)),
    );
  }
  if (expected && expected !== old?.expectedCompletionTime) {
    report("expectedCompletionTime", unlessStarted(expected) ?? unlessAhead(parseTime(expected) - nowMs));
  }
  if (completionTime && !old?.completionTime) {
    report("completionTime", unlessStarted(completionTime) ?? unlessPresent(completionTime));
  } else if (completionTime && completionTime === old?.completionTime) {
    report("completionTime", unlessStarted(completionTime));
  }
}

function unlessAhead(aheadMs: number): string | undefined {
  if (aheadMs < -CLOCK_SKEW_MS) return "cannot be set to the past time";
  return aheadMs > TEN_YEARS_MS ? "must complete within 10 years" : undefined;
}
