/** Waits until the controllers of a control plane have caught up with all writes. */
import { setImmediate as nextTurn, setTimeout as pause } from "node:timers/promises";
import { type Clock, CodedError } from "@quorate/base";
import { keysAtWork } from "@quorate/client/work-queue";
import { pullInformers } from "@quorate/registry";

/** What is checked. */
export interface SettleOptions {
  /** The newest revision of the store. */
  readonly revision: () => number;
  /** The control plane's clock, which identifies its controllers. */
  readonly clock: Clock;
  /** The required time without writes, for controllers that are API clients and can't be inspected. */
  readonly quietMs: number;
  readonly timeoutMs: number;
}

const POLL_MS = 2;
const SHOWN_MAX = 3;

/** Delivers all writes to the controllers that use a clock, and returns their pending work. */
export function workLeft(clock: Clock): readonly string[] {
  return [...pullInformers(clock), ...keysAtWork(clock)];
}

/** Resolves once all have seen the last write and are idle. Rejects with STILL_AT_WORK after `timeoutMs`. */
export async function untilSettled({ revision, clock, quietMs, timeoutMs }: SettleOptions): Promise<void> {
  const end = performance.now() + timeoutMs;
  for (;;) {
    const before = revision();
    const waitMs = workLeft(clock).length > 0 ? Math.max(POLL_MS, quietMs) : quietMs;
    // A controller enqueues a change within this turn of the event loop.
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
