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
  t.deepEqual(
    [pace.lets(1, false, false), pace.lets(1, true, false), pace.lets(1, false, false)],
    [true, false, true],
  );
  clock.advance(100);
  t.deepEqual(wakes, []);
});

test("behind a stalled disk they go every five milliseconds", (t) => {
  const { clock, wakes, pace } = paced();
  for (let round = 0; round < 2; round++) {
    t.false(pace.lets(1, true, false));
    clock.advance(4);
    t.false(pace.lets(1, true, false));
    clock.advance(1);
    t.true(pace.lets(1, true, false));
  }
  t.deepEqual(wakes, [5, 10]);
});

/** A round of `first` commands that takes `ms`, while `more` come; answers whether those go behind it. */
function round({ clock, pace }: ReturnType<typeof paced>, first: number, more: number, ms = 1): boolean {
  while (!pace.lets(first, false, true)) clock.advance(1);
  pace.lets(more, true, true);
  clock.advance(ms);
  return pace.lets(more, false, true);
}

test("a leader waits for the writers that it has answered, until they are back", (t) => {
  const leader = paced();
  t.false(round(leader, 3, 5));
  t.deepEqual([leader.pace.lets(7, false, true), leader.pace.lets(8, false, true)], [false, true]);
  leader.clock.advance(100);
  t.deepEqual(leader.wakes, []);
});

test("a lone writer and a crowd wait for nobody", (t) => {
  const leader = paced();
  for (let turn = 0; turn < 10; turn++) round(leader, 1, 0);
  t.is(leader.clock.now(), 10);
  t.true(round(paced(), 100, 100));
});

test("both waits together take five milliseconds at most", (t) => {
  const leader = paced();
  t.false(round(leader, 3, 5, 4));
  leader.clock.advance(1);
  t.deepEqual(leader.wakes, [5]);
  t.true(leader.pace.lets(5, false, true));
});

test("writers that do not come back are soon hardly waited for", (t) => {
  const { clock, pace } = paced();
  let waits = 0;
  for (let turn = 0; turn < 300; turn++) {
    if (!pace.lets(1, false, true)) {
      waits++;
      clock.advance(3);
      t.true(pace.lets(1, false, true));
    }
    clock.advance(1);
  }
  t.true(waits > 1 && waits < 20, `${waits}`);
});
