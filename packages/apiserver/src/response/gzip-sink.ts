/**
 * A watch list as one gzip stream (RFC 1952), of which a client can read each write as soon as it arrives.
 *
 * Deviation: only the initial events are deflated, from 2 KiB on. Later ones are sent as stored blocks: they
 * are shared by all watchers, and deflating each for every watcher would cost more than sending it.
 */
import zlib from "node:zlib";
import { giveBlocks, joinInBlock, type ResponseSink } from "@quorate/http2";
import { joinCrc32 } from "./crc32-join.ts";
import { deflatePiece } from "./deflate-piece.ts";
import type { Piece } from "./deflated-items.ts";
import { GZIP_HEAD, gzipTail } from "./gzip-frame.ts";

/** The thread pool costs more than sending this: most watch lists of a kubelet have one small object. */
const DEFLATED_BYTES_MIN = 2048;
const STORED_BYTES_MAX = 0xffff;
const BLOCK_HEAD_BYTES = 5;
/** An empty stored block. Compat: Go's reader returns no data before it has seen one. */
const SYNC_MARKER = Buffer.from([0, 0, 0, 0xff, 0xff]);

/** The bytes as stored blocks, in parts. */
function storedParts(bytes: Buffer): Buffer[] {
  const parts: Buffer[] = [];
  for (let from = 0; from < bytes.length; from += STORED_BYTES_MAX) {
    const block = bytes.length <= STORED_BYTES_MAX ? bytes : bytes.subarray(from, from + STORED_BYTES_MAX);
    const head = Buffer.allocUnsafe(BLOCK_HEAD_BYTES);
    head[0] = 0;
    head.writeUInt16LE(block.length, 1);
    head.writeUInt16LE(~block.length & 0xffff, 3);
    parts.push(head, block);
  }
  parts.push(SYNC_MARKER);
  return parts;
}

/** Wraps the sink of a response. Bound: it asks its writer to wait while a write is being deflated. */
export class GzipSink implements ResponseSink {
  readonly #sink: ResponseSink;
  readonly #drainListeners = new Set<() => void>();
  /** Settles when all that was written has been passed on; absent if it has. */
  #pending: Promise<void> | undefined;
  /** Writes that are yet to be deflated. */
  readonly #gathered: Buffer[] = [];
  readonly #whenDeflated: (() => void)[] = [];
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

  get joinsWrites(): boolean {
    return this.#sink.joinsWrites === true;
  }

  get writableNeedDrain(): boolean {
    return this.#pending !== undefined || this.#sink.writableNeedDrain;
  }

  /** Later writes are stored instead of deflated. */
  stopDeflating(): void {
    this.#isDeflating = false;
  }

  /** The bytes must not change before `written` is called, which it is only for those that are deflated. */
  write(bytes: Buffer, written?: () => void): boolean {
    const isStored = !this.#isDeflating || bytes.length < DEFLATED_BYTES_MIN;
    if (isStored && this.#pending === undefined) {
      this.#count(bytes);
      const parts = storedParts(bytes);
      if (!this.#sink.joinsWrites) return this.#sink.write(Buffer.concat(parts));
      for (const part of parts) this.#sink.write(part);
      return !this.#sink.writableNeedDrain;
    }
    if (written) this.#whenDeflated.push(written);
    if (this.#gathered.push(bytes) === 1) this.#enqueue(() => this.#deflateGathered());
    return false;
  }

  /** Passes on the compressed bytes of a piece. Only before the first `write`, which it could overtake. */
  writeDeflated(deflated: Buffer, { checksum, shift, length }: Piece): boolean {
    this.#checksum = joinCrc32(this.#checksum, checksum, shift);
    this.#length += length;
    return this.#sink.write(deflated);
  }

  /** Objects of one kind are alike: together they take a fraction of the time and space that each would. */
  async #deflateGathered(): Promise<void> {
    const parts = this.#gathered.splice(0);
    const callbacks = this.#whenDeflated.splice(0);
    const bytes = parts.length === 1 ? parts[0]! : joinInBlock(parts);
    this.#count(bytes);
    const blocks = await deflatePiece(bytes).catch(() => Buffer.concat(storedParts(bytes)));
    if (parts.length > 1) giveBlocks([bytes]);
    for (const written of callbacks) written();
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
