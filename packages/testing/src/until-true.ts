/** Polls a condition in a test. */
import { setTimeout as pause } from "node:timers/promises";
import { CodedError, messageOf } from "@quorate/base";
import { objectJson } from "@quorate/object";

const POLL_MS = 5;

/** See `ControlPlane.until`. */
export async function untilTrue<T>(check: () => T | Promise<T>, timeoutMs: number): Promise<NonNullable<T>> {
  const end = performance.now() + timeoutMs;
  for (;;) {
    let last: string;
    try {
      const value = await check();
      if (value) return value;
      last = `gave ${objectJson(value)}`;
    } catch (error) {
      last = `threw: ${messageOf(error)}`;
    }
    if (performance.now() > end)
      throw new CodedError("NEVER_TRUE", `after ${timeoutMs} ms the check ${last}`);
    await pause(POLL_MS);
  }
}
