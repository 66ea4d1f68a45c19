import { once } from "node:events";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import test from "ava";
import { FRAME_HEAD_BYTES, WINDOW_MAX } from "../src/frame.ts";
import { H2Stream } from "../src/h2-stream.ts";
import { Outbox } from "../src/outbox.ts";
import { Sender } from "../src/sender.ts";
import { SHARE_BYTES_MIN, WriteBudget } from "../src/write-budget.ts";

const nothing = (): void => {};
const MEGABYTE = 1 << 20;

/** A connection with wide windows, whose socket takes nothing before `flow`. */
function stalled(budget: WriteBudget) {
  const written: Buffer[] = [];
  let isFlowing = false;
  let pending: (() => void) | undefined;
  const socket = new Duplex({
    read: nothing,
    write(chunk, _encoding, done) {
      written.push(Buffer.from(chunk));
      if (isFlowing) setImmediate(done);
      else pending = done;
    },
  }) as Socket;
  const sender: Sender<H2Stream> = new Sender(new Outbox(socket, () => sender.drainAll(), budget), nothing);
  sender.resizeStreams(WINDOW_MAX, []);
  sender.resizeFrames(MEGABYTE);
  sender.widen(100 * MEGABYTE);
  const owner = { socket, reset: nothing, consumed: nothing, goAway: nothing, destroy: nothing };
  const flow = () => {
    isFlowing = true;
    pending?.();
  };
  return { socket, stream: new H2Stream(owner, 1, sender), flow, written };
}

function payloadOf(frames: Buffer): Buffer {
  const parts: Buffer[] = [];
  for (let at = 0; at < frames.length; at += FRAME_HEAD_BYTES + parts.at(-1)!.length) {
    parts.push(frames.subarray(at + FRAME_HEAD_BYTES, at + FRAME_HEAD_BYTES + frames.readUIntBE(at, 3)));
  }
  return Buffer.concat(parts);
}

const event = Buffer.alloc(MEGABYTE, "an event that every node watches");

test("an event for a thousand slow connections is not copied for each", async (t) => {
  const budget = new WriteBudget();
  const connections = Array.from({ length: 1_000 }, () => stalled(budget));
  for (const { stream } of connections) stream.send(event);
  await nextTurn();
  const buffered = connections.reduce((sum, { socket }) => sum + socket.writableLength, 0);
  t.true(buffered < 100 * MEGABYTE, `${buffered} bytes`);

  const last = connections.at(-1)!;
  t.true(last.socket.writableLength < 32 * 1024);
  last.flow();
  while (last.stream.queuedBytes > 0) await nextTurn();
  await nextTurn();
  await once(last.socket.end(), "finish");
  t.true(payloadOf(Buffer.concat(last.written)).equals(event));
});

test("a connection returns its share when it has caught up, and when it closes", async (t) => {
  const budget = new WriteBudget();
  const connections = Array.from({ length: 600 }, () => stalled(budget));
  for (const { stream } of connections) stream.send(event.subarray(0, 40_000));
  await nextTurn();
  t.is(budget.shareBytes, SHARE_BYTES_MIN);

  await Promise.all(connections.slice(300).map(({ socket }) => once(socket.destroy(), "close")));
  t.is(budget.shareBytes, Math.floor((16 * MEGABYTE) / 300));
  const rest = connections.slice(0, 300);
  for (const { flow } of rest) flow();
  while (rest.some(({ socket }) => socket.writableLength > 0)) await nextTurn();
  await nextTurn();
  t.is(budget.shareBytes, MEGABYTE);
});
