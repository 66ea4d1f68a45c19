import { Socket } from "node:net";
import { ManualClock } from "@quorate/base";
import test from "ava";
import { DEFAULT_FRAME_BYTES_MAX, DEFAULT_WINDOW, WINDOW_MAX } from "../src/frame.ts";
import { H2Stream } from "../src/h2-stream.ts";
import { Outbox } from "../src/outbox.ts";
import { Sender } from "../src/sender.ts";

const nothing = (): void => {};

/** A connection whose own window is used up, while those of its streams are wide open. */
function withoutWindow() {
  const socket = new Socket().destroy();
  const finished: number[] = [];
  const clock = new ManualClock();
  const finish = (stream: H2Stream): void => {
    stream.isLocalClosed = true;
    finished.push(stream.id);
  };
  const sender = new Sender(new Outbox(socket, nothing), finish, clock);
  sender.resizeStreams(WINDOW_MAX, []);
  const owner = { socket, reset: nothing, consumed: nothing, goAway: nothing, destroy: nothing };
  const open = (id: number) => new H2Stream(owner, id, sender);
  open(1).send(Buffer.alloc(DEFAULT_WINDOW));
  return { sender, open, finished, clock };
}

test("a writer that was told to wait is woken, whatever else is sent on its stream meanwhile", (t) => {
  const { sender, open } = withoutWindow();
  const stream = open(3);
  let drains = 0;
  stream.listener = { data: nothing, closed: nothing, drained: () => drains++ };
  t.false(stream.send(Buffer.alloc(70_000)));
  sender.widen(20_000);
  stream.send(Buffer.alloc(10));
  sender.widen(100_000);
  t.is(stream.queuedBytes, 0);
  t.is(drains, 1);
});

test("streams take turns also where the window has room for one frame at a time", (t) => {
  const { sender, open, finished } = withoutWindow();
  for (const id of [3, 5]) open(id).end({ bytes: Buffer.alloc(1_000_000) });
  open(7).end({ bytes: Buffer.alloc(100) });
  for (let turn = 0; turn < 3; turn++) sender.widen(DEFAULT_FRAME_BYTES_MAX);
  t.deepEqual(finished, [7]);
});

test("queued bytes count against the limit while the client does not read their stream", (t) => {
  const { sender, open, clock } = withoutWindow();
  open(3).end({ bytes: Buffer.alloc(200_000) });
  t.false(sender.isBackedUp(800_000, 100_000));
  clock.advance(10_000);
  t.true(sender.isBackedUp(800_000, 100_000));
  open(5).end({ bytes: Buffer.alloc(200_000) });
  t.true(sender.isBackedUp(800_000, 100_000), "a new response does not hide the old one");
  sender.widen(1_000);
  t.false(sender.isBackedUp(800_000, 100_000));
});
