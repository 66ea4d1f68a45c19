import { ManualClock } from "@quorate/base";
import test from "ava";
import { FanOutPace } from "../src/watch/fan-out-pace.ts";

/** When events that come at these times leave, where each is so many messages. */
async function sentAt(messages: number, times: readonly number[]): Promise<number[]> {
  const clock = new ManualClock();
  const pace = new FanOutPace(clock);
  const sent: number[] = [];
  const flush = (): number => {
    sent.push(clock.now());
    return messages;
  };
  for (const time of times) {
    clock.advance(time - clock.now());
    pace.add(flush);
    await Promise.resolve();
  }
  clock.advance(1_000);
  return sent;
}

test("events of few watchers leave at once", async (t) => {
  t.deepEqual(await sentAt(16, [0, 1, 2]), [0, 1, 2]);
});

test("events of many gather for ten milliseconds at most, and not after a quiet moment", async (t) => {
  t.deepEqual(await sentAt(5_000, [0, 1, 2, 50]), [0, 10, 50]);
});
