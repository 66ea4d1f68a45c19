/** Whether a component of the control plane runs, as far as its leader election Lease shows. */
import type { Clock, Timer } from "@quorate/base";
import type { ReflectorHandlers } from "@quorate/client";
import { msUntilLeaseVacant, stringIn } from "@quorate/object";

/**
 * The handlers for a watch of one Lease. `changed` is called after the first list, and then whenever the
 * Lease is acquired, is released, or has not been renewed for twice its duration.
 */
export function watchLeaseHolder(clock: Clock, changed: (isHeld: boolean) => void): ReflectorHandlers {
  let last: { readonly uid: string; readonly renewTime: string } | undefined;
  /** Set while the Lease is held. */
  let expiry: Timer | undefined;
  let reported: boolean | undefined;
  const report = () => {
    if (reported === (expiry !== undefined)) return;
    reported = expiry !== undefined;
    changed(reported);
  };
  const holdFor = (ms: number) => {
    expiry?.cancel();
    expiry = ms > 0 ? clock.setTimer(ms, () => holdFor(0)) : undefined;
    report();
  };
  return {
    seen: ({ metadata, spec }) => {
      const renewTime = stringIn(spec, "renewTime");
      const isRenewed = last !== undefined && last.renewTime !== renewTime;
      last = { uid: metadata.uid!, renewTime };
      holdFor(msUntilLeaseVacant(spec, isRenewed, clock.wallMs()));
    },
    gone: (uid) => {
      if (uid !== last?.uid) return;
      last = undefined;
      holdFor(0);
    },
    listed: report,
  };
}
