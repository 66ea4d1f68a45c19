/** Polls a condition in a test. */
import { setTimeout as pause } from "node:timers/promises";
import { CodedError, messageOf, startTimer } from "@quorate/base";
import { objectJson } from "@quorate/object";

const POLL_MS = 5;
/** A check that begins just before the timeout has this long to give its result. */
const LAST_CHECK_MS = 500;
const PENDING = Symbol("pending");

async function within<T>(limitMs: number, result: T | Promise<T>): Promise<T | typeof PENDING> {
  const late = Promise.withResolvers<typeof PENDING>();
  const timer = startTimer(limitMs, () => late.resolve(PENDING));
  return Promise.race([result, late.promise]).finally(() => timer.cancel());
}

/** See `ControlPlane.until`. */
export async function untilTrue<T>(check: () => T | Promise<T>, timeoutMs: number): Promise<NonNullable<T>> {
  const end = performance.now() + timeoutMs;
  let last: string | undefined;
  for (;;) {
    try {
      const value = await within(Math.max(end - performance.now(), 0) + LAST_CHECK_MS, check());
      if (value && value !== PENDING) return value;
      if (value !== PENDING) last = `gave ${objectJson(value)}`;
      else last = last === undefined ? "has not returned" : `has not returned; before that it ${last}`;
    } catch (error) {
      last = `threw: ${messageOf(error)}`;
    }
    if (performance.now() > end)
      throw new CodedError("NEVER_TRUE", `after ${timeoutMs} ms the check ${last}`);
    await pause(POLL_MS);
  }
}
