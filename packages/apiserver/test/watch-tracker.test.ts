import { ManualClock } from "@quorate/base";
import test from "ava";
import { WatchTracker } from "../src/verbs/watch-tracker.ts";

function tracked() {
  const clock = new ManualClock();
  const tracker = new WatchTracker(clock);
  /** Returns what happens to the watch, with the second. */
  const open = (lifeSeconds: number, connection?: object) => {
    const seen: string[] = [];
    const watch = {
      requestBookmark: () => seen.push(`bookmark ${clock.now() / 1000}`),
      end: () => seen.push(`end ${clock.now() / 1000}`),
    };
    tracker.add(watch, lifeSeconds * 1000, connection);
    return { seen, remove: () => tracker.remove(watch) };
  };
  return { clock, tracker, open };
}

test("the watches of a connection get their bookmarks together, and each one before its own end", (t) => {
  const { clock, tracker, open } = tracked();
  const connection = {};
  const first = open(150, connection);
  clock.advance(25_000);
  const [second, short, removed] = [open(100, connection), open(1, connection), open(100, connection)];
  const other = open(70, {});
  removed.remove();
  clock.advance(200_000);
  t.deepEqual(first.seen, ["bookmark 60", "bookmark 120", "bookmark 148", "end 150"]);
  t.deepEqual(second.seen, ["bookmark 60", "bookmark 120", "bookmark 123", "end 125"]);
  t.deepEqual([short.seen, removed.seen], [["end 26"], []]);
  t.deepEqual(other.seen, ["bookmark 85", "bookmark 93", "end 95"]);
  t.deepEqual([tracker.size, clock.pendingTimers()], [0, 0]);
});

test("more watches than one turn visits are all served, and one without a timeout ends at shutdown", (t) => {
  const { clock, tracker, open } = tracked();
  const many = Array.from({ length: 3_000 }, () => open(10));
  const endless = open(Number.POSITIVE_INFINITY);
  clock.advance(61_000);
  t.deepEqual(new Set(many.map(({ seen }) => seen.join())), new Set(["bookmark 8,end 10"]));
  tracker.close();
  t.deepEqual(endless.seen, ["bookmark 60", "end 61"]);
});
