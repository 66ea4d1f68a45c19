import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { Socket } from "node:net";
import { Writable } from "node:stream";
import test from "ava";
import { type TlsBufferBudget, TlsWriteSize } from "../src/tls-write-size.ts";

/** Records each write that TLS would encrypt at once. */
class RecordingSocket extends Writable {
  readonly encrypted = true;
  readonly writes: Buffer[] = [];

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.writes.push(chunk);
    setImmediate(done);
  }

  override _writev(chunks: { chunk: Buffer }[], done: () => void): void {
    this._write(Buffer.concat(chunks.map(({ chunk }) => chunk)), "", done);
  }
}

function connection(budget: TlsBufferBudget) {
  const socket = new RecordingSocket();
  const size = new TlsWriteSize(socket as unknown as Socket, budget);
  /** Sends the blocks one behind the other; resolves with the largest write. */
  const send = async (...lengths: number[]): Promise<number> => {
    const blocks = lengths.map((length) => randomBytes(length));
    for (const block of blocks) for (const piece of size.piecesOf([block], block.length)) socket.write(piece);
    while (socket.writableLength > 0) await new Promise(setImmediate);
    const writes = socket.writes.splice(0);
    if (!Buffer.concat(writes).equals(Buffer.concat(blocks))) throw new Error("the bytes have changed");
    return Math.max(...writes.map(({ length }) => length));
  };
  return { socket, send };
}

test("past the budget a quiet connection writes single records, until another has closed", async (t) => {
  const budget = { keptBytes: 0, bytesMax: 84_000 };
  const [first, second] = [connection(budget), connection(budget)];
  t.is(await first.send(100_000), 100_000);
  t.is(await second.send(100_000), 16_000);
  t.is(await second.send(9_000, 9_000, 9_000, 9_000, 9_000), 9_000, "waiting writes are not joined");
  t.is(await first.send(100_000), 100_000);
  await once(first.socket.destroy(), "close");
  t.is(budget.keptBytes, 0);
  t.is(await second.send(100_000), 100_000);
});

test("a busy connection gets large writes beyond the budget", async (t) => {
  const { send } = connection({ keptBytes: 0, bytesMax: 0 });
  t.is(await send(600_000), 16_000);
  t.is(await send(600_000), 600_000);
  t.is(await send(10, 10_000, 10_000), 20_000, "waiting writes are joined again");
});

test("a megabyte to each of many nodes keeps bounded memory, and leaves some for a large list", (t) => {
  const budget = { keptBytes: 0, bytesMax: 0 };
  const block = Buffer.alloc(1 << 20);
  const writer = () => {
    const size = new TlsWriteSize(new RecordingSocket() as unknown as Socket, budget);
    return () => size.piecesOf([block], block.length).length;
  };
  for (let node = 0; node < 1_000; node++) writer()();
  t.true(budget.keptBytes <= 32 << 20, `${budget.keptBytes} bytes`);
  const pieces = Array.from({ length: 40 }, writer());
  t.deepEqual([pieces[0], pieces.at(-1)], [66, 1]);
});

test("large writes that wait are not joined", async (t) => {
  const { send } = connection({ keptBytes: 0, bytesMax: 10_000_000 });
  t.is(await send(200_000, 200_000, 100, 200_000), 200_000);
});
