/** A log for failures that every request may meet, such as those of a webhook that is down. */
import type { Clock, Log } from "@quorate/base";

const QUIET_MS = 60_000;

/** Passes on one line a minute, and drops the others. */
export function throttledLog(log: Log, clock: Clock): Log {
  let quietUntil = Number.NEGATIVE_INFINITY;
  return (level, message, fields) => {
    const now = clock.now();
    if (now < quietUntil) return;
    quietUntil = now + QUIET_MS;
    log(level, message, fields);
  };
}
