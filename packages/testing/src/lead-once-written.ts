/** A fork of a settled plane has no work for controllers until it is written to: they start then. */
import type { Leadership } from "@quorate/controllers";
import type { Kv } from "@quorate/mvcc";

const FIRST = Buffer.from([0]);

/** Leads from the next write on. */
export function leadOnceWritten(kv: Kv): Leadership {
  const listeners = new Set<() => void>();
  const leadership = {
    isLeader: false,
    onChange: (listener: () => void) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
  const batch = (): void => {
    watch.cancel();
    leadership.isLeader = true;
    for (const listener of listeners) listener();
  };
  const watch = kv.watch({ key: FIRST, rangeEnd: FIRST }, { batch, closed: () => {} });
  return leadership;
}
