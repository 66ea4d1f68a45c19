import { EventEmitter } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { ResponseSink } from "@quorate/http2";
import { afterTimeSlice, type ObjectWatch, type WatchEvent } from "@quorate/registry";
import test from "ava";
import { type FrameEncoder, WatchWriter } from "../src/verbs/watch-writer.ts";

const EVENTS = 400;

/** A client that reads at once, and events that take 0.1 ms to encode. Returns the revisions it got. */
function startWriter(isReplaying: boolean, bytes = 1): number[] {
  let taken = 0;
  const watch: ObjectWatch = {
    isReplaying,
    revision: 0,
    next: (into, max) => {
      const count = Math.min(max, EVENTS - taken);
      for (let at = 0; at < count; at++)
        into.push({ type: "ADDED", revision: taken++, object: { bytes } } as WatchEvent);
      return count;
    },
    onReady: () => {},
    requestBookmark: () => {},
    close: () => {},
  };
  const sent: number[] = [];
  const encode: FrameEncoder = ({ revision }, parts) => {
    for (const until = performance.now() + 0.1; performance.now() < until; );
    sent.push(revision);
    parts.push(Buffer.of(0));
  };
  const sink = { write: () => true, on: () => {} } as unknown as ResponseSink;
  const ignore = () => {};
  const observer = { sent: ignore, caughtUp: ignore, closed: ignore, failed: ignore };
  new WatchWriter(watch, sink, Object.assign(encode, { isDecoding: bytes > 1 }), observer).start();
  return sent;
}

test.serial("a backlog of live events is sent at once, so that writes can't outrun a watcher", (t) => {
  t.is(startWriter(false).length, EVENTS);
});

test.serial("initial and past events give way to other requests, and all arrive in order", async (t) => {
  const sent = startWriter(true);
  t.true(sent.length < EVENTS);
  while (sent.length < EVENTS) await nextTurn();
  t.deepEqual(
    sent,
    Array.from({ length: EVENTS }, (_, at) => at),
  );
});

test.serial("live events that are decoded for one watcher wait for a time slice", async (t) => {
  while (afterTimeSlice() === undefined);
  const sent = startWriter(false, 300_000);
  t.is(sent.length, 0);
  while (sent.length < EVENTS) await nextTurn();
  t.is(sent.at(-1), EVENTS - 1);
});

test.serial("a client that stalls has a megabyte of large events waiting, and then gets the rest", (t) => {
  const types = [...Array(9).fill("ADDED"), "ERROR"];
  const waiting = types.map((type, revision) => ({ type, revision, object: { bytes: 1 } }) as WatchEvent);
  const ignore = () => {};
  const next = (into: WatchEvent[], max: number) => into.push(...waiting.splice(0, max));
  const watch = { next, onReady: ignore, close: ignore } as unknown as ObjectWatch;
  const frame = Buffer.alloc(300_000);
  const sent: (number | string)[] = [];
  const encode: FrameEncoder = ({ revision }, parts) => {
    sent.push(revision);
    parts.push(frame);
  };
  const sink = Object.assign(new EventEmitter(), { write: () => false, end: () => sent.push("end") });
  const observer = { sent: ignore, caughtUp: ignore, closed: ignore, failed: ignore };
  new WatchWriter(watch, sink as unknown as ResponseSink, encode, observer).start();
  t.is(sent.join(), "0,1,2,3");
  sink.emit("drain");
  t.is(sent.length, 8);
  sink.emit("drain");
  t.is(sent.join(), "0,1,2,3,4,5,6,7,8,9,end");
});

test.serial("a watch that is ended first sends the events that wait for their wake-up", (t) => {
  for (const type of ["MODIFIED", "ERROR"]) {
    const waiting: WatchEvent[] = [];
    const ignore = () => {};
    const next = (into: WatchEvent[], max: number) => into.push(...waiting.splice(0, max));
    const watch = { next, close: ignore } as unknown as ObjectWatch;
    watch.onReady = (callback) => Object.assign(watch, { wakeNow: callback });
    const sent: string[] = [];
    const encode: FrameEncoder = (event, parts) => {
      sent.push(event.type);
      parts.push(Buffer.of(0));
    };
    const sink = { write: () => true, on: ignore, end: () => sent.push("end") } as unknown as ResponseSink;
    const observer = { sent: ignore, caughtUp: ignore, closed: ignore, failed: ignore };
    const writer = new WatchWriter(watch, sink, encode, observer);
    writer.start();
    waiting.push({ type, revision: 1, object: { bytes: 1 } } as WatchEvent);
    writer.end();
    t.deepEqual(sent, [type, "end"]);
  }
});

test.serial("on HTTP/2, a large batch is copied into one buffer only if watchers share it", (t) => {
  const frames = Array.from({ length: 80 }, (_, at) => Buffer.alloc(1_000, at));
  const writesFor = (from: number, to: number) => {
    const waiting = [...frames.keys()]
      .slice(from, to)
      .map((revision) => ({ revision, object: { bytes: 1 } }));
    const ignore = () => {};
    const next = (into: unknown[], max: number) => into.push(...waiting.splice(0, max));
    const writes: Buffer[] = [];
    const sink = { joinsWrites: true, write: (bytes: Buffer) => writes.push(bytes) > 0, on: ignore };
    const encode: FrameEncoder = ({ revision }, parts) => void parts.push(frames[revision]!);
    const observer = { sent: ignore, caughtUp: ignore, closed: ignore, failed: ignore };
    new WatchWriter({ next, onReady: ignore } as never, sink as never, encode, observer).start();
    t.deepEqual(Buffer.concat(writes), Buffer.concat(frames.slice(from, to)));
    return writes;
  };
  t.deepEqual([writesFor(0, 2).length, writesFor(0, 60).length, writesFor(1, 61).length], [1, 60, 60]);
  const [shared] = writesFor(1, 61);
  t.is(shared!.length, 60_000);
  t.is(writesFor(1, 61)[0], shared);
});
