import { EventEmitter } from "node:events";
import { seededRandom } from "@quorate/base";
import test from "ava";
import { callListeners, type Listeners, withListener, withoutListener } from "../src/request/listeners.ts";

type Change = (listener: () => void) => unknown;

/** The calls that seeded additions and removals lead to; each listener makes one more. */
function callsOf(seed: number, on: Change, off: Change, emit: () => unknown): number[] {
  const random = seededRandom(seed);
  const calls: number[] = [];
  const change = () => (random.next() < 0.4 ? on : off)(all[Math.floor(random.next() * 3)]!);
  const all = [0, 1, 2].map((id) => (): void => {
    calls.push(id);
    change();
  });
  for (let step = 0; step < 12; step++) {
    change();
    emit();
  }
  return calls;
}

test("listeners are called as an EventEmitter calls them", (t) => {
  for (let seed = 1; seed <= 200; seed++) {
    const emitter = new EventEmitter().setMaxListeners(0);
    let listeners: Listeners;
    const on: Change = (one) => (listeners = withListener(listeners, one));
    const off: Change = (one) => (listeners = withoutListener(listeners, one));
    t.deepEqual(
      callsOf(seed, on, off, () => callListeners(listeners)),
      callsOf(
        seed,
        (one) => emitter.on("e", one),
        (one) => emitter.off("e", one),
        () => emitter.emit("e"),
      ),
    );
  }
});
