/**
 * Compresses a list in runs of neighbouring objects, and keeps the runs for the next list of the resource.
 * Few objects change between two lists, and after a failover all controllers list at once, so most runs are
 * sent again as they are. Objects are compared by identity, so nothing stale or foreign can be sent.
 *
 * Bound: all runs are dropped after BYTES_MAX of them, and TTL_MS after the first. None retains an object.
 */
import zlib from "node:zlib";
import { BytePool, type Clock } from "@quorate/base";
import { giveBlocks } from "@quorate/http2";
import type { StoredObject } from "@quorate/registry";
import { crc32Shift, joinCrc32 } from "./crc32-join.ts";
import { deflatePiece, STREAMS_MAX } from "./deflate-piece.ts";
import { GZIP_HEAD, gzipTail } from "./gzip-frame.ts";
import type { Chunk } from "./send-chunks.ts";

const BYTES_MAX = 128 << 20;
const TTL_MS = 120_000;
/** Of the objects in a run. With what separates them, most runs fit one pooled block. */
const RUN_BYTES_MAX = 112 << 10;

/** In Node's pool a run would keep a slab of short-lived buffers. */
const runPool = new BytePool();

/** A list in which an item's bytes depend on nothing but its object. */
export interface EncodedList {
  readonly head: Buffer;
  readonly items: readonly StoredObject[];
  readonly tail: Buffer;
  /** The bytes of the items from `start` to before `end`, in pooled blocks that the caller must release. */
  encode(start: number, end: number): Iterable<Buffer>;
}

interface Run {
  /** Objects in it. */
  readonly count: number;
  readonly length: number;
  readonly checksum: number;
  readonly shift: number;
  readonly deflated: Promise<Buffer>;
}

type Runs = WeakMap<StoredObject, Run>;

/** The runs of one server. A form is an encoding and a version, of whole objects or of their metadata. */
export class DeflatedItems {
  readonly #clock: Clock;
  readonly #forms = new Map<string, Runs>();
  #bytes = 0;
  #isExpiring = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The list as one gzip stream. Runs are compressed ahead, one for each stream. */
  *gzip(form: string, list: EncodedList): Generator<Chunk> {
    let [checksum, length] = [0, 0];
    const ahead: Promise<Buffer>[] = [];
    yield GZIP_HEAD;
    for (const run of this.#runsOf(form, list)) {
      checksum = joinCrc32(checksum, run.checksum, run.shift);
      length += run.length;
      // The sender gets the error, unless the client has gone by then.
      run.deflated.catch(() => undefined);
      if (ahead.push(run.deflated) === STREAMS_MAX) yield ahead.shift()!;
    }
    yield* ahead;
    yield gzipTail(checksum, length);
  }

  *#runsOf(form: string, { head, items, tail, encode }: EncodedList): Generator<Run> {
    yield deflateRun([head], 0);
    for (let at = 0; at < items.length; ) {
      const runs = this.#of(form);
      let run = findRun(runs, items, at);
      if (run === undefined) {
        const end = endOfNewRun(runs, items, at);
        run = deflateRun([...encode(at, end)], end - at);
        for (let i = at; i < end; i++) runs.set(items[i]!, run);
        run.deflated.then(this.#count, this.#drop);
      }
      at += run.count;
      yield run;
    }
    yield deflateRun([tail], 0);
  }

  #of(form: string): Runs {
    if (!this.#isExpiring) this.#clock.setTimer(TTL_MS, this.#expire);
    this.#isExpiring = true;
    if (!this.#forms.has(form)) this.#forms.set(form, new WeakMap());
    return this.#forms.get(form)!;
  }

  readonly #count = ({ length }: Buffer): void => {
    this.#bytes += length;
    if (this.#bytes > BYTES_MAX) this.#drop();
  };

  readonly #expire = (): void => {
    this.#isExpiring = false;
    this.#drop();
  };

  readonly #drop = (): void => {
    this.#forms.clear();
    this.#bytes = 0;
  };
}

/** The run that holds just the objects from `at` on. Lists are sorted, so these are in the same order. */
function findRun(runs: Runs, items: readonly StoredObject[], at: number): Run | undefined {
  const run = runs.get(items[at]!);
  if (run === undefined || at + run.count > items.length) return undefined;
  for (let i = at + 1; i < at + run.count; i++) if (runs.get(items[i]!) !== run) return undefined;
  return run;
}

/** A new run ends when it is full, or where a known one begins. */
function endOfNewRun(runs: Runs, items: readonly StoredObject[], at: number): number {
  let bytes = items[at]!.bytes;
  let end = at + 1;
  for (; end < items.length; end++) {
    bytes += items[end]!.bytes;
    const beginsOther = runs.get(items[end]!) !== runs.get(items[end - 1]!);
    if (bytes > RUN_BYTES_MAX || (beginsOther && findRun(runs, items, end))) break;
  }
  return end;
}

/** Releases `chunks`. */
function deflateRun(chunks: readonly Buffer[], count: number): Run {
  const bytes = chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks);
  const deflated = deflatePiece(bytes).then((result) => {
    giveBlocks(chunks);
    return runPool.copy(result);
  });
  return {
    count,
    length: bytes.length,
    checksum: zlib.crc32(bytes),
    shift: crc32Shift(bytes.length),
    deflated,
  };
}
