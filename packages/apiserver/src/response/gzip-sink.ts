/**
 * A watch list as one gzip stream (RFC 1952), of which a client can read each write as soon as it arrives.
 *
 * Deviation: only the initial events are deflated. Later ones are sent as stored blocks: they are shared by
 * all watchers, and deflating each for every watcher would cost more than sending it.
 */
import { promisify } from "node:util";
import zlib from "node:zlib";
import type { ResponseSink } from "@quorate/http2";
import { DEFLATE_OPTIONS, GZIP_HEAD, gzipTail } from "./gzip-shared.ts";

const deflate = promisify(zlib.deflateRaw);
const STORED_BYTES_MAX = 0xffff;
const BLOCK_HEAD_BYTES = 5;
/** An empty stored block. Compat: Go's reader returns no data before it has seen one. */
const SYNC_MARKER = Buffer.from([0, 0, 0, 0xff, 0xff]);

function storedBlocks(bytes: Buffer): Buffer {
  const heads = Math.ceil(bytes.length / STORED_BYTES_MAX) * BLOCK_HEAD_BYTES;
  const blocks = Buffer.allocUnsafe(heads + bytes.length + SYNC_MARKER.length);
  let at = 0;
  for (let from = 0; from < bytes.length; from += STORED_BYTES_MAX) {
    const length = Math.min(STORED_BYTES_MAX, bytes.length - from);
    blocks[at] = 0;
    blocks.writeUInt16LE(length, at + 1);
    blocks.writeUInt16LE(~length & 0xffff, at + 3);
    at += BLOCK_HEAD_BYTES + bytes.copy(blocks, at + BLOCK_HEAD_BYTES, from, from + length);
  }
  SYNC_MARKER.copy(blocks, at);
  return blocks;
}

/** Wraps the sink of a response. Bound: it asks its writer to wait while a write is being deflated. */
export class GzipSink implements ResponseSink {
  readonly #sink: ResponseSink;
  readonly #drainListeners = new Set<() => void>();
  /** Settles when all that was written has been passed on; absent if it has. */
  #pending: Promise<void> | undefined;
  /** Writes that are yet to be deflated. */
  readonly #gathered: Buffer[] = [];
  #isDeflating = true;
  #isEnded = false;
  #checksum = 0;
  #length = 0;

  constructor(sink: ResponseSink) {
    this.#sink = sink;
    sink.on("drain", () => this.#drained());
    sink.write(GZIP_HEAD);
  }

  get destroyed(): boolean {
    return this.#sink.destroyed;
  }

  get writableEnded(): boolean {
    return this.#isEnded;
  }

  get writableNeedDrain(): boolean {
    return this.#pending !== undefined || this.#sink.writableNeedDrain;
  }

  /** Later writes are stored instead of deflated. */
  stopDeflating(): void {
    this.#isDeflating = false;
  }

  /** The bytes must never change. */
  write(bytes: Buffer): boolean {
    if (!this.#isDeflating && this.#pending === undefined) {
      this.#count(bytes);
      return this.#sink.write(storedBlocks(bytes));
    }
    if (this.#gathered.push(bytes) === 1) this.#enqueue(() => this.#deflateGathered());
    return false;
  }

  /** Objects of one kind are alike: together they take a fraction of the time and space that each would. */
  async #deflateGathered(): Promise<void> {
    const parts = this.#gathered.splice(0);
    const bytes = parts.length === 1 ? parts[0]! : Buffer.concat(parts);
    this.#count(bytes);
    const blocks = await deflate(bytes, DEFLATE_OPTIONS).catch(() => storedBlocks(bytes));
    if (!this.destroyed) this.#sink.write(blocks);
  }

  #count(bytes: Buffer): void {
    this.#checksum = zlib.crc32(bytes, this.#checksum);
    this.#length += bytes.length;
  }

  end(): void {
    this.#isEnded = true;
    this.#enqueue(() => {
      if (!this.destroyed) this.#sink.end(gzipTail(this.#checksum, this.#length));
    });
  }

  on(event: "drain" | "close", listener: () => void): void {
    if (event === "drain") this.#drainListeners.add(listener);
    else this.#sink.on(event, listener);
  }

  off(event: "drain" | "close", listener: () => void): void {
    if (event === "drain") this.#drainListeners.delete(listener);
    else this.#sink.off(event, listener);
  }

  #enqueue(step: () => void | Promise<void>): void {
    const pending: Promise<void> = (this.#pending ?? Promise.resolve()).then(step).then(() => {
      if (this.#pending !== pending) return;
      this.#pending = undefined;
      this.#drained();
    });
    this.#pending = pending;
  }

  #drained(): void {
    if (!this.writableNeedDrain) for (const listener of this.#drainListeners) listener();
  }
}
