/** Waits until the loops of a control plane have caught up with what was written. */
import { setImmediate as nextTurn, setTimeout as pause } from "node:timers/promises";
import { type Clock, CodedError } from "@quorate/base";
import { keysAtWork } from "@quorate/client/work-queue";
import { pullFollowers } from "@quorate/registry";

/** What is looked at. */
export interface SettleOptions {
  /** The newest revision of the store. */
  readonly revision: () => number;
  /** The plane's own, by which its loops are known. */
  readonly clock: Clock;
  /** For how long nothing must have been written: for loops that are clients, and can't be asked. */
  readonly quietMs: number;
  readonly timeoutMs: number;
}

const POLL_MS = 2;
const SHOWN_MAX = 3;

/** Tells the loops of a clock all that was written, and gives what they have to do then. */
export function workLeft(clock: Clock): readonly string[] {
  return [...pullFollowers(clock), ...keysAtWork(clock)];
}

/** Resolves once all have seen the last write and are idle. Rejects with STILL_AT_WORK after `timeoutMs`. */
export async function untilSettled({ revision, clock, quietMs, timeoutMs }: SettleOptions): Promise<void> {
  const end = performance.now() + timeoutMs;
  for (;;) {
    const before = revision();
    const waitMs = workLeft(clock).length > 0 ? Math.max(POLL_MS, quietMs) : quietMs;
    // What a loop begins on hearing of a change reaches its queue within this turn.
    await (waitMs > 0 ? pause(waitMs) : nextTurn());
    const keys = workLeft(clock);
    if (keys.length === 0 && revision() === before) return;
    if (performance.now() < end) continue;
    const at = keys.length === 0 ? "objects that change without an end" : keys.slice(0, SHOWN_MAX).join(", ");
    throw new CodedError(
      "STILL_AT_WORK",
      `the controllers are still at work after ${timeoutMs} ms, on ${at}`,
    );
  }
}
