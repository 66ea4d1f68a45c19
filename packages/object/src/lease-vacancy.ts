/** When those who stand by for a leader election's Lease take it for vacant. */
import { numberIn, stringIn } from "./json-read.ts";

/** Bound: longer timers overflow. */
const WAIT_MS_MAX = 86_400_000;

/**
 * Milliseconds until a Lease with this spec counts as vacant; 0 if it does already. `isRenewed`: its
 * `renewTime` has just been seen to change.
 */
export function msUntilLeaseVacant(spec: unknown, isRenewed: boolean, wallMs: number): number {
  // As in client-go, a renewal counts from when it is seen: the holder's clock may be wrong.
  const ageMs = isRenewed ? 0 : Math.max(0, wallMs - Date.parse(stringIn(spec, "renewTime")));
  // The second duration is for another replica to take over.
  const leftMs = 2 * numberIn(spec, "leaseDurationSeconds") * 1_000 - ageMs;
  return stringIn(spec, "holderIdentity") !== "" && leftMs > 0 ? Math.min(leftMs, WAIT_MS_MAX) : 0;
}
