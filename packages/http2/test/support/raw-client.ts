/** An HTTP/2 client at the level of frames, which can do what no library would. */
import { connect as connectTcp } from "node:net";
import type { ExecutionContext } from "ava";
import { frame } from "../../src/contract/raw-frame.ts";

export const PREFACE = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");

type Frame = [type: number, flags: number, stream: number, payload: Buffer];

export function framesOf(received: Buffer): Frame[] {
  const frames: Frame[] = [];
  for (let at = 0; at + 9 <= received.length; ) {
    const length = received.readUIntBE(at, 3);
    const payload = received.subarray(at + 9, at + 9 + length);
    frames.push([received[at + 3]!, received[at + 4]!, received.readUInt32BE(at + 5), payload]);
    at += 9 + length;
  }
  return frames;
}

/** A client that writes frames as it likes; `until` waits for one that is as asked. */
export function rawClient(t: ExecutionContext, port: number) {
  const socket = connectTcp(port, "127.0.0.1").setNoDelay(true);
  t.teardown(() => socket.destroy());
  let received: Buffer = Buffer.alloc(0);
  const looks = new Set<() => void>();
  const look = () => {
    for (const one of looks) one();
  };
  socket.on("data", (chunk: Buffer) => {
    received = Buffer.concat([received, chunk]);
    look();
  });
  socket.on("error", () => {});
  socket.on("close", look);
  socket.write(Buffer.concat([PREFACE, frame(4, 0, 0, Buffer.alloc(0))]));
  const frames = () => framesOf(received);
  const until = (is: (of: Frame) => boolean): Promise<Frame | undefined> =>
    new Promise((resolve) => {
      const check = () => {
        const found = frames().find(is);
        if (found === undefined && !socket.closed) return;
        looks.delete(check);
        resolve(found);
      };
      looks.add(check);
      check();
    });
  return { socket, frames, until, write: (...parts: Buffer[]) => socket.write(Buffer.concat(parts)) };
}
