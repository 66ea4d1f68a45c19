import { ManualClock } from "@quorate/base";
import test from "ava";
import { ProposalPace } from "../src/proposals/proposal-pace.ts";

function paced() {
  const clock = new ManualClock();
  const wakes: number[] = [];
  return { clock, wakes, pace: new ProposalPace(clock, () => wakes.push(clock.now())) };
}

test("proposals wait for the entries under way and for nothing else", (t) => {
  const { clock, wakes, pace } = paced();
  t.true(pace.lets({ isAppending: false, lastIndex: 1 }));
  t.false(pace.lets({ isAppending: false, lastIndex: 1 }), "the last ones are on their way to the leader");
  t.false(pace.lets({ isAppending: true, lastIndex: 2 }));
  t.true(pace.lets({ isAppending: false, lastIndex: 2 }));
  clock.advance(100);
  t.deepEqual(wakes, []);
});

test("behind a stalled disk they go every five milliseconds", (t) => {
  const { clock, wakes, pace } = paced();
  for (let round = 0; round < 2; round++) {
    const stalled = { isAppending: true, lastIndex: round };
    t.false(pace.lets(stalled));
    clock.advance(4);
    t.false(pace.lets(stalled));
    clock.advance(1);
    t.true(pace.lets(stalled));
  }
  t.deepEqual(wakes, [5, 10]);
});
