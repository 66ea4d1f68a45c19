import { ManualClock } from "@quorate/base";
import { formatMicroTime } from "@quorate/object";
import test from "ava";
import { watchLeaseHolder } from "../src/workloads/watch-lease-holder.ts";

function open() {
  const clock = new ManualClock();
  const changes: boolean[] = [];
  const handlers = watchLeaseHolder(clock, (isHeld) => changes.push(isHeld));
  const see = (ageMs: number, holderIdentity = "a") => {
    const renewTime = formatMicroTime(clock.wallMs() - ageMs);
    const spec = { holderIdentity, leaseDurationSeconds: 15, renewTime };
    handlers.seen({ kind: "Lease", apiVersion: "coordination.k8s.io/v1", metadata: { uid: "u" }, spec });
  };
  return { clock, changes, handlers, see };
}

test("a Lease that is missing or long expired is not held", (t) => {
  for (const exists of [false, true]) {
    const { changes, handlers, see } = open();
    if (exists) see(31_000);
    handlers.listed!();
    t.deepEqual(changes, [false]);
  }
});

test("a Lease is held for two durations after a renewal is seen, whatever the holder's clock", (t) => {
  const { clock, changes, see } = open();
  see(0);
  clock.advance(20_000);
  see(3_600_000);
  clock.advance(29_000);
  t.deepEqual(changes, [true]);
  clock.advance(1_000);
  t.deepEqual(changes, [true, false]);
});

test("a Lease that is released or deleted is free at once", (t) => {
  const { changes, handlers, see } = open();
  see(0);
  see(0, "");
  see(0);
  handlers.gone("another");
  t.deepEqual(changes, [true, false, true]);
  handlers.gone("u");
  t.deepEqual(changes, [true, false, true, false]);
});
