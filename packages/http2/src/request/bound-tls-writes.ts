/**
 * Applies `TlsWriteSize` to an HTTP/1.1 connection, which Node's `http` writes to. Agents in other languages
 * than Go open one such connection for each watch on every node.
 */
import type { Socket } from "node:net";
import { RECORD_BYTES, type TlsBufferBudget, TlsWriteSize } from "../tls-write-size.ts";

interface Part {
  readonly chunk: Buffer | string;
  readonly encoding: BufferEncoding;
}

type Written = (error?: Error | null) => void;

/** From now on, a write that the budget has no room for goes out one TLS record at a time. */
export function boundTlsWrites(socket: Socket, budget?: TlsBufferBudget): void {
  const size = new TlsWriteSize(socket, budget);
  const { _write: write, _writev: writev } = socket;
  const mayWrite = (bytes: number): boolean => size.mayWrite(bytes, bytes);
  const writeRecords = (parts: readonly Part[], done: Written): void => {
    const records = recordsOf(parts);
    const writeNext: Written = (error) => {
      const next = error ? undefined : records.next().value;
      if (next === undefined) done(error);
      else writev!.call(socket, next, writeNext);
    };
    writeNext();
  };
  socket._write = (chunk: Buffer | string, encoding, done) => {
    if (mayWrite(chunk.length)) write.call(socket, chunk, encoding, done);
    else writeRecords([{ chunk, encoding }], done);
  };
  socket._writev = (parts, done) => {
    if (mayWrite(parts.reduce((sum, { chunk }) => sum + chunk.length, 0))) writev!.call(socket, parts, done);
    else writeRecords(parts, done);
  };
}

/** The parts in groups of at most RECORD_BYTES. Buffers are not copied. */
function* recordsOf(parts: readonly Part[]): Generator<Part[], undefined> {
  let record: Part[] = [];
  let room = RECORD_BYTES;
  for (const { chunk, encoding } of parts) {
    let rest = typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk;
    while (rest.length > 0) {
      const piece = rest.subarray(0, room);
      rest = rest.subarray(piece.length);
      record.push({ chunk: piece, encoding });
      room -= piece.length;
      if (room > 0) continue;
      yield record;
      [record, room] = [[], RECORD_BYTES];
    }
  }
  if (record.length > 0) yield record;
}
