/** Starts the controllers of a forked control plane at its first write: until then they have no work. */
import type { Leadership } from "@quorate/controllers";
import type { Kv } from "@quorate/mvcc";

const FIRST = Buffer.from([0]);

/** Becomes the leader at the next write. */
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
