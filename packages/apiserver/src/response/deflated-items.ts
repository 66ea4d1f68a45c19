/**
 * Compresses a list in runs of neighbouring objects, and keeps the runs for the next list of the resource.
 * Few objects change between two lists, and after a failover all controllers list at once, so most runs are
 * sent again as they are. Objects are compared by identity, so nothing stale or foreign can be sent. The same
 * goes for the initial events of a watch list.
 *
 * Bound: BYTES_MAX, beyond which the least recently used runs go, and TTL_MS after a run's last use. Runs
 * name their objects by serial number: a WeakMap of all pods would lengthen the garbage collector's pauses.
 */
import zlib from "node:zlib";
import { type Clock, QueueMap } from "@quorate/base";
import { giveBlocks, joinInBlock } from "@quorate/http2";
import type { StoredObject } from "@quorate/registry";
import { crc32Shift, joinCrc32 } from "./crc32-join.ts";
import { deflatePiece, STREAMS_MAX } from "./deflate-piece.ts";
import { GZIP_HEAD, gzipTail } from "./gzip-frame.ts";
import type { Chunk } from "./send-chunks.ts";

const BYTES_MAX = 128 << 20;
const TTL_MS = 120_000;
const SWEEP_MS = 30_000;
/** What a run takes on the heap, so that many tiny ones count too. */
const HEAP_BYTES = { ofRun: 512, ofObject: 8 } as const;
/** Bound: cached runs that a list looks ahead over, for others to compress meanwhile. */
const AHEAD_MAX = 128;
/** Of the objects in a run. With what separates them, most runs fit one pooled block. */
const RUN_BYTES_MAX = 112 << 10;
/** Bound: what a list encodes in one go, before its first piece. A large object is a run of its own. */
const PENDING_BYTES_MAX = STREAMS_MAX * (128 << 10);

/** Items of a list or initial events of a watch, whose bytes depend on nothing but their objects. */
export interface EncodedItems {
  readonly items: readonly StoredObject[];
  /** The bytes of the items from `start` to before `end`, in pooled blocks that the caller must release. */
  encode(start: number, end: number): Iterable<Buffer>;
}

/** The items with what precedes and follows them. */
export interface EncodedList extends EncodedItems {
  readonly head: Buffer;
  readonly tail: Buffer;
}

/** A part of a gzip stream that depends on no other. */
export interface Piece {
  readonly itemCount: number;
  readonly length: number;
  readonly checksum: number;
  readonly shift: number;
  /** A promise until it is compressed. */
  deflated: Chunk;
}

interface Run {
  readonly form: string;
  readonly serials: readonly number[];
  readonly objectBytes: number;
  readonly piece: Piece;
  /** What it adds to the size of the cache. */
  countedBytes: number;
  usedMs: number;
}

/** The runs of one server. A form is an encoding and a version, of whole objects or of their metadata. */
export class DeflatedItems {
  readonly #clock: Clock;
  readonly #bytesMax: number;
  /** By form, then by the serial of their first object. */
  readonly #forms = new Map<string, Map<number, Run>>();
  /** The least recently used first. */
  readonly #byUse = new QueueMap<Run, undefined>();
  #bytes = 0;
  #isSweeping = false;

  constructor(clock: Clock, bytesMax = BYTES_MAX) {
    this.#clock = clock;
    this.#bytesMax = bytesMax;
  }

  /** The list as one gzip stream. */
  *gzip(form: string, list: EncodedList): Generator<Chunk> {
    let [checksum, length] = [0, 0];
    yield GZIP_HEAD;
    for (const piece of lookAhead(this.#withEnds(form, list))) {
      checksum = joinCrc32(checksum, piece.checksum, piece.shift);
      length += piece.length;
      yield piece.deflated;
    }
    yield gzipTail(checksum, length);
  }

  /** The items as parts of a gzip stream that the caller writes. */
  pieces(form: string, items: EncodedItems): Generator<Piece> {
    return lookAhead(this.#piecesOf(form, items));
  }

  *#withEnds(form: string, list: EncodedList): Generator<Piece> {
    yield pieceOf([list.head], 0);
    yield* this.#piecesOf(form, list);
    yield pieceOf([list.tail], 0);
  }

  *#piecesOf(form: string, list: EncodedItems): Generator<Piece> {
    for (let at = 0; at < list.items.length; ) {
      const run = this.#find(form, list.items, at) ?? this.#add(form, list, at);
      run.usedMs = this.#clock.now();
      this.#byUse.delete(run);
      this.#byUse.set(run, undefined);
      at += run.serials.length;
      yield run.piece;
    }
  }

  /** The run that holds just the objects from `at` on. */
  #find(form: string, items: readonly StoredObject[], at: number): Run | undefined {
    const run = this.#forms.get(form)?.get(items[at]!.serial);
    return run?.serials.every((serial, i) => items[at + i]?.serial === serial) ? run : undefined;
  }

  /** A new run ends when it is full, or before a known one that it has no room for: so runs stay large. */
  #add(form: string, { items, encode }: EncodedItems, at: number): Run {
    let objectBytes = items[at]!.bytes;
    let end = at + 1;
    for (; end < items.length; end++) {
      const { bytes } = items[end]!;
      if (objectBytes + (this.#find(form, items, end)?.objectBytes ?? bytes) > RUN_BYTES_MAX) break;
      objectBytes += bytes;
    }
    const serials = items.slice(at, end).map(({ serial }) => serial);
    const piece = pieceOf([...encode(at, end)], end - at);
    const run = { form, serials, objectBytes, piece, countedBytes: 0, usedMs: 0 };
    const replaced = this.#forms.get(form)?.get(serials[0]!);
    if (replaced) this.#drop(replaced);
    this.#forms.set(form, (this.#forms.get(form) ?? new Map<number, Run>()).set(serials[0]!, run));
    Promise.resolve(piece.deflated).then(
      ({ length }) => this.#count(run, length),
      () => this.#drop(run),
    );
    this.#sweepLater();
    return run;
  }

  #count(run: Run, deflatedBytes: number): void {
    if (!this.#byUse.has(run)) return;
    run.countedBytes = deflatedBytes + HEAP_BYTES.ofRun + HEAP_BYTES.ofObject * run.serials.length;
    this.#bytes += run.countedBytes;
    while (this.#bytes > this.#bytesMax) this.#drop(this.#byUse.shift()![0]);
  }

  #drop(run: Run): void {
    const runs = this.#forms.get(run.form);
    if (runs?.get(run.serials[0]!) !== run) return;
    runs.delete(run.serials[0]!);
    if (runs.size === 0) this.#forms.delete(run.form);
    this.#byUse.delete(run);
    this.#bytes -= run.countedBytes;
  }

  #sweepLater(): void {
    if (!this.#isSweeping) this.#clock.setTimer(SWEEP_MS, this.#sweep);
    this.#isSweeping = true;
  }

  readonly #sweep = (): void => {
    this.#isSweeping = false;
    const sinceMs = this.#clock.now() - TTL_MS;
    for (const run of this.#byUse.keys()) {
      if (run.usedMs > sinceMs) break;
      // By `shift`, whose iterator would otherwise retain the dropped runs.
      this.#drop(this.#byUse.shift()![0]);
    }
    if (this.#byUse.size > 0) this.#sweepLater();
  };
}

/** Has pieces compressed before they are needed, one for each zlib stream. */
function* lookAhead(pieces: Iterable<Piece>): Generator<Piece> {
  const ahead: { readonly piece: Piece; readonly wasPending: boolean }[] = [];
  let pending = 0;
  let pendingBytes = 0;
  for (const piece of pieces) {
    const wasPending = piece.deflated instanceof Promise;
    ahead.push({ piece, wasPending });
    if (wasPending) {
      pending++;
      pendingBytes += piece.length;
    }
    while (pending === STREAMS_MAX || pendingBytes >= PENDING_BYTES_MAX || ahead.length === AHEAD_MAX) {
      const first = ahead.shift()!;
      if (first.wasPending) {
        pending--;
        pendingBytes -= first.piece.length;
      }
      yield first.piece;
    }
  }
  for (const { piece } of ahead) yield piece;
}

/** Releases `chunks`. */
function pieceOf(chunks: readonly Buffer[], itemCount: number): Piece {
  const bytes = chunks.length === 1 ? chunks[0]! : joinInBlock(chunks);
  if (chunks.length > 1) giveBlocks(chunks);
  const deflated = deflatePiece(bytes).then((result) => {
    giveBlocks([bytes]);
    // Bound: memory of its own, since runs are dropped one by one and any of them would retain a slab.
    piece.deflated =
      result.length === result.buffer.byteLength ? result : Buffer.alloc(result.length, result);
    return piece.deflated;
  });
  // The sender gets the error, unless the client has gone by then.
  deflated.catch(() => undefined);
  const { length } = bytes;
  const piece: Piece = {
    itemCount,
    length,
    checksum: zlib.crc32(bytes),
    shift: crc32Shift(length),
    deflated,
  };
  return piece;
}
