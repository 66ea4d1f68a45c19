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
  t.deepEqual([pace.lets(false), pace.lets(true), pace.lets(false)], [true, false, true]);
  clock.advance(100);
  t.deepEqual(wakes, []);
});

test("behind a stalled disk they go every five milliseconds", (t) => {
  const { clock, wakes, pace } = paced();
  for (let round = 0; round < 2; round++) {
    t.false(pace.lets(true));
    clock.advance(4);
    t.false(pace.lets(true));
    clock.advance(1);
    t.true(pace.lets(true));
  }
  t.deepEqual(wakes, [5, 10]);
});
