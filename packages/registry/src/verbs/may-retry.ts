/**
 * How long a write repeats after conflicts. Compat: kube-apiserver repeats until the request times out, so a
 * client that gives no precondition never gets a 409, however often others write the object.
 */
import type { WriteContext } from "../resource-store.ts";

/** Bound: attempts of a write that has no timeout, or whose object is not what keeps changing. */
const TRIES_MAX = 100;

/**
 * Whether a write that has lost `tries` attempts makes another; throws if its client no longer waits.
 * `isOvertaken`: the last one failed because the object had changed.
 */
export function mayRetry({ requireTime }: WriteContext, tries: number, isOvertaken: boolean): boolean {
  if (tries < TRIES_MAX) return true;
  requireTime?.();
  return requireTime !== undefined && isOvertaken;
}
