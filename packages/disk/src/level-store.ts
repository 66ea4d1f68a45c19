/**
 * The OrderedStore on LevelDB, every value with a checksum. Reads are synchronous and see writes that are
 * still in flight: those are held in an overlay until LevelDB has them. One batch is in flight at a time,
 * since LevelDB's thread pool keeps no order; what arrives meanwhile, or was staged, goes together in the
 * next, each key once.
 *
 * Safety: no iterator lives while a write is in progress, since each pins an older state and the LevelDB that
 * we have (1.20, google/leveldb#320) may bring back deleted records then. A compaction that must keep two
 * versions of a key for such a reader can end one table between them; a later one that takes the first table
 * alone drops or moves the newer version, the deletion, and the older one becomes visible again. While
 * nothing is written, an iterator pins the newest state, which is what a compaction without readers goes by
 * too. So a page is read as a write is made, alone, and its iterator is closed before the next write. See
 * docs/adr/0024.
 *
 * Bound: memory is the write buffer (twice, while one is being written out), the block cache and the indexes
 * of open tables; the overlay is bounded by the applier, which waits for the promises.
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import { CodedError, hasCode } from "@quorate/base";
import type { OpenBatch, OrderedStore, PageOptions, StoreEntry, StoreRange, StoreWrite } from "@quorate/mvcc";
import { type ChainedBatch, Level } from "level";
import { type DiskErrorCode, diskError, errnoOf, fileDamaged } from "./disk-error.ts";
import { folderBytes } from "./folder-bytes.ts";
import { checkOpenTables } from "./level-check.ts";
import { type Compactable, compactInSlices } from "./level-compact.ts";
import { syncLevelLogs } from "./level-log-repair.ts";
import { OpenManifest } from "./level-manifest.ts";
import { PageIterator, releaseValue } from "./level-page.ts";
import { scanInThread } from "./level-scan.ts";
import { keyText, StoreWalk } from "./store-walk.ts";
import { appendChecksum, verifyChecksum } from "./value-checksum.ts";

type Database = Level<Buffer, Buffer>;
type Batch = ChainedBatch<Database, Buffer, Buffer>;

/** Sizes, in bytes, that trade memory for fewer disk reads and compactions. */
export interface LevelStoreOptions {
  readonly writeBufferBytes?: number;
  readonly cacheBytes?: number;
  /** Of one block of a table, before compression. */
  readonly blockBytes?: number;
  /** Of one table on disk. */
  readonly tableBytes?: number;
  /** Called for each file and folder that a synced write has made durable. */
  readonly onSync?: (path: string) => void;
  /** The folder that messages name, if this one is a copy of it. */
  readonly shownAs?: string;
  /** From this size at its opening, a worker thread reads the pages with `headBytes`. */
  readonly largeBytes?: number;
}

/** A key that never holds anything: deleting it gives a batch without content something to sync. */
const SYNC_KEY = Buffer.from([0xff]);
/**
 * A block is compressed by itself, and with LevelDB's 4 KiB it has one pod. Three similar ones take half the
 * space each, and are no slower to read; with 32 KiB they are.
 */
const BLOCK_BYTES = 16 << 10;
/** A value of this size has few neighbours in its block, so caching that serves little. */
const LARGE_VALUE_BYTES = 4096;
const UNCACHED = { fillCache: false, keyEncoding: "buffer", valueEncoding: "buffer" } as const;
/** A smaller state is read in about the time that a thread takes to start. */
const LARGE_BYTES = 64 << 20;
/** Bound: what a close waits for while space is reclaimed, a second or two of work. */
const RECLAIMED_BYTES_MAX = 64 << 20;

/**
 * Opening a table for one record costs many times its reading. LevelDB maps the first thousand, and takes a
 * fifth of the process's descriptors at most for the others.
 */
const OPEN_TABLES_MAX = 4000;

/**
 * The smallest tables of which all stay open. Every batch writes the applied index, whose key sorts before
 * all revisions, so each compaction rewrites up to ten old tables: with 8 MiB that was most of all writing.
 */
export function tableBytesFor(quotaBytes: number): number {
  return Math.min(8 << 20, Math.max(2 << 20, Math.ceil(quotaBytes / OPEN_TABLES_MAX)));
}

/** The last write of each key, by the key as a string. */
type Overlay = Map<string, StoreWrite>;

/** Runs alone, when all that was written before it is in LevelDB. */
interface WaitingRead {
  readonly run: () => Promise<void>;
  readonly failed: (error: Error) => void;
}

function asBuffer(bytes: Uint8Array): Buffer {
  return bytes instanceof Buffer ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** An error of LevelDB with its cause spelled out. */
function levelError(error: unknown, doing: string, path: string): CodedError<DiskErrorCode> {
  if (error instanceof CodedError) return error as CodedError<DiskErrorCode>;
  const cause = (error as { cause?: unknown }).cause ?? error;
  const text = cause instanceof Error ? cause.message : String(cause);
  const details = { path };
  if (errnoOf(cause) === "LEVEL_LOCKED" || /lock .*LOCK/.test(text)) {
    return new CodedError("DIRECTORY_LOCKED", `${path} is in use by another process`, {
      cause: error,
      details,
    });
  }
  if (errnoOf(cause) === "LEVEL_CORRUPTION" || /corruption/i.test(text)) {
    return fileDamaged(path, text, error);
  }
  if (/no space left|quota exceeded/i.test(text)) {
    return diskError(Object.assign(new Error(text), { code: "ENOSPC" }), doing, path);
  }
  if (/permission denied|read-only/i.test(text)) {
    return diskError(Object.assign(new Error(text), { code: "EACCES" }), doing, path);
  }
  return diskError(cause, doing, path);
}

/** Applied state on disk; one process and one instance a folder. */
export class LevelStore implements OrderedStore {
  /** Called for all damage that is found; returns the error for the failed read or write. */
  onDamage: ((error: Error) => Error) | undefined;
  readonly #database: Database;
  readonly #folder: string;
  readonly #manifest: OpenManifest;
  readonly #shownAs: string;
  readonly #isLarge: boolean;
  readonly #onSync: LevelStoreOptions["onSync"];
  /** What goes with the next batch, and the batch in progress. */
  #staged: Overlay = new Map();
  #underWay: Overlay | undefined;
  /** The outcome of the next batch, once one was requested. */
  #next: PromiseWithResolvers<void> | undefined;
  #isNextSynced = false;
  /** What an `OpenBatch` has gathered for the next batch. */
  #opened: Batch | undefined;
  /** Iterations in progress, which show the state at their start. Weak, since some are abandoned. */
  readonly #walks = new Set<WeakRef<StoreWalk>>();
  readonly #reads: WaitingRead[] = [];
  /** The iterator of the walk that read last, while nothing has been written since. */
  #open: { readonly walk: StoreWalk; readonly iterator: PageIterator } | undefined;
  /** Values of a size come in runs, so the last one decides whether the next read fills the block cache. */
  #wasLarge = false;
  #running = false;
  #failed: Error | undefined;
  #closed = false;
  #idle: (() => void)[] = [];

  private constructor(database: Database, folder: string, isLarge: boolean, options: LevelStoreOptions) {
    const { onSync, shownAs } = options;
    this.#isLarge = isLarge;
    this.#shownAs = shownAs ?? folder;
    this.#database = database;
    this.#folder = folder;
    this.#manifest = new OpenManifest(folder);
    this.#onSync = onSync;
  }

  /**
   * Opens the store in `folder`, making it if absent. Throws DIRECTORY_LOCKED, STATE_DAMAGED, DISK_FULL, ...
   */
  static async open(folder: string, options: LevelStoreOptions = {}): Promise<LevelStore> {
    const isLarge = (await folderBytes(folder)) >= (options.largeBytes ?? LARGE_BYTES);
    const database = new Level<Buffer, Buffer>(folder, {
      // LevelDB's lock then only keeps other processes out; within this one, the data directory's lock does.
      multithreading: isLarge,
      keyEncoding: "buffer",
      valueEncoding: "buffer",
      writeBufferSize: options.writeBufferBytes ?? 8 * 1024 * 1024,
      cacheSize: options.cacheBytes ?? 8 * 1024 * 1024,
      blockSize: options.blockBytes ?? BLOCK_BYTES,
      maxFileSize: options.tableBytes ?? tableBytesFor(0),
      maxOpenFiles: OPEN_TABLES_MAX,
    });
    try {
      await database.open();
      return new LevelStore(database, folder, isLarge, options);
    } catch (error) {
      throw levelError(error, "opening the state in", options.shownAs ?? folder);
    }
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    if (this.#staged.size > 0 || this.#underWay) {
      const text = keyText(key);
      const pending = this.#staged.get(text) ?? this.#underWay?.get(text);
      if (pending) return pending.type === "put" ? pending.value : undefined;
    }
    try {
      const sealed = this.#wasLarge
        ? this.#database.getSync(asBuffer(key), UNCACHED)
        : this.#database.getSync(asBuffer(key));
      this.#wasLarge = sealed !== undefined && sealed.length >= LARGE_VALUE_BYTES;
      return sealed && this.#unseal(key, sealed);
    } catch (error) {
      throw this.#errorOf(error, "reading the state in");
    }
  }

  stage(batch: readonly StoreWrite[]): void {
    for (const write of batch) {
      const key = keyText(write.key);
      if (this.#walks.size > 0) this.#notifyWalks(key, write);
      this.#staged.set(key, write);
    }
  }

  write(batch: readonly StoreWrite[], options: { readonly sync?: boolean } = {}): Promise<void> {
    if (this.#failed || this.#closed) return Promise.reject(this.#failed ?? this.#closedError());
    this.stage(batch);
    this.#isNextSynced ||= options.sync === true;
    this.#next ??= Promise.withResolvers();
    const { promise } = this.#next;
    void this.#run();
    return promise;
  }

  /** A chained batch is memory outside the heap and pins no state; closing the database drops it. */
  openBatch(): OpenBatch {
    const batch = this.#database.batch();
    return {
      add: (puts) => void fill(batch, puts),
      write: (last) => {
        this.#opened = batch;
        return this.write(last);
      },
    };
  }

  pages(
    range: StoreRange,
    pageSize = 1000,
    { transient = false, once = false, headBytes }: PageOptions = {},
  ): AsyncIterable<readonly StoreEntry[]> {
    const walk = new StoreWalk(range);
    this.#walks.add(new WeakRef(walk));
    return this.#pages(walk, { range, size: pageSize, transient, once, headBytes });
  }

  async reclaim(sliceBytes = RECLAIMED_BYTES_MAX): Promise<void> {
    // Ordered after the writes still in flight.
    await this.write([]);
    // Safety: a compaction does not verify what it reads, and gives what it writes new checksums.
    await this.checkFiles();
    try {
      await compactInSlices(this.#database as Database & Compactable, sliceBytes);
    } catch (error) {
      if (!this.#closed) throw this.#errorOf(error, "reclaiming space of the state in");
    }
  }

  async checkFiles(): Promise<void> {
    await checkOpenTables(this.#folder, await this.#manifest.version()).catch((error: unknown) => {
      throw this.#errorOf(error, "checking the state in");
    });
  }

  reportDamage(reason: string): Error {
    return this.#errorOf(fileDamaged(this.#shownAs, reason), "reading the state in");
  }

  async sizeBytes(): Promise<number> {
    return folderBytes(this.#folder);
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    // The WAL has what can't be written any more.
    if (this.#staged.size > 0) this.write([]).catch(() => {});
    this.#closed = true;
    if (this.#running) await new Promise<void>((resolve) => this.#idle.push(resolve));
    await this.#database.close();
  }

  #notifyWalks(key: string, write: StoreWrite): void {
    for (const reference of this.#walks) {
      const walk = reference.deref();
      if (!walk || walk.isOver) this.#walks.delete(reference);
      else walk.replacing(key, () => this.getSync(write.key));
    }
  }

  #unseal(key: Uint8Array, sealed: Buffer): Buffer {
    const value = verifyChecksum(key, sealed);
    if (value) return value;
    const name = asBuffer(key).toString("hex");
    throw fileDamaged(this.#shownAs, `the value of ${name} does not match its checksum`);
  }

  #errorOf(error: unknown, doing: string): Error {
    const coded = levelError(error, doing, this.#shownAs);
    return this.onDamage && hasCode(coded, "STATE_DAMAGED") ? this.onDamage(coded) : coded;
  }

  #closedError(): Error {
    return new CodedError<DiskErrorCode>("LOG_CLOSED", `the state in ${this.#folder} is closed`);
  }

  async *#pages(
    walk: StoreWalk,
    { range, size, transient, once, headBytes }: PageOptions & { range: StoreRange; size: number },
  ): AsyncGenerator<readonly StoreEntry[]> {
    const [start, end] = [range.start, range.end].map((key) => key && asBuffer(key));
    const read = (after: Buffer | undefined) =>
      this.#alone(async () => {
        if (this.#open?.walk !== walk) await this.#closeIterator();
        const open = () => new PageIterator(this.#database, { start, end, after }, once === true);
        this.#open ??= { walk, iterator: open() };
        const page = await this.#open.iterator.next(size);
        if (once || page.length === 0) await this.#closeIterator();
        return page;
      });
    let ahead: ReturnType<typeof read> | undefined;
    try {
      if (headBytes !== undefined && this.#isLarge && !once) {
        for await (const heads of this.#heads(range, headBytes)) yield* pagesOf(walk.pass(heads), size);
      }
      for (;;) {
        const part = await (ahead ?? read(walk.after));
        // A pass over a whole state reads the next page while this one is checked and used.
        ahead = transient && !once && part.length > 0 ? read(part.at(-1)![0]) : undefined;
        ahead?.catch(() => {});
        // Lets that read begin before this thread is busy.
        if (ahead) await nextTurn();
        yield* pagesOf(walk.pass(part.map(([key, sealed]) => [key, this.#unseal(key, sealed)])), size);
        // Measured: left to the garbage collector, the values of a large state are some 50 MB of holes
        // afterwards.
        if (transient) for (const [, sealed] of part) releaseValue(sealed);
        if (part.length === 0 || once) return;
      }
    } catch (error) {
      throw this.#errorOf(error, "reading the state in");
    } finally {
      walk.isOver = true;
    }
  }

  /** The worker has iterators open from the first page to the last, so all pages are one read. */
  async *#heads(range: StoreRange, headBytes: number): AsyncGenerator<readonly StoreEntry[]> {
    const [begun, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    this.#alone(() => {
      begun.resolve();
      return ended.promise;
    }).catch(begun.reject);
    await begun.promise;
    try {
      yield* scanInThread({ folder: this.#folder, range, headBytes });
    } finally {
      ended.resolve();
    }
  }

  async #closeIterator(): Promise<void> {
    const open = this.#open;
    this.#open = undefined;
    await open?.iterator.close();
  }

  /** Runs `read` between two writes. */
  #alone<Result>(read: () => Promise<Result>): Promise<Result> {
    return new Promise((resolve, failed) => {
      if (this.#failed || this.#closed) return failed(this.#failed ?? this.#closedError());
      this.#reads.push({ run: () => read().then(resolve, failed), failed });
      void this.#run();
    });
  }

  async #run(): Promise<void> {
    if (this.#running) return;
    this.#running = true;
    while (this.#next || this.#reads.length > 0) {
      const reads = this.#reads.splice(0);
      const outcome = this.#next;
      this.#next = undefined;
      if (!this.#failed && (outcome || this.#staged.size > 0)) await this.#writeStaged();
      if (this.#failed) outcome?.reject(this.#failed);
      else outcome?.resolve();
      for (const read of reads) {
        if (this.#failed) read.failed(this.#failed);
        else await read.run();
      }
    }
    this.#running = false;
    for (const resolve of this.#idle.splice(0)) resolve();
  }

  /** Never rejects: a failure stays in `#failed`, and the batch in the overlay. */
  async #writeStaged(): Promise<void> {
    const sync = this.#isNextSynced;
    this.#isNextSynced = false;
    const opened = this.#opened;
    this.#opened = undefined;
    this.#underWay = this.#staged;
    this.#staged = new Map();
    try {
      if (this.#open) await this.#closeIterator();
      const batch = fill(opened ?? this.#database.batch(), this.#underWay.values());
      if (sync && batch.length === 0) batch.del(SYNC_KEY);
      await batch.write({ sync });
      if (sync) await syncLevelLogs(this.#folder, this.#onSync);
      this.#underWay = undefined;
    } catch (error) {
      this.#failed = this.#errorOf(error, "writing the state in");
    }
  }
}

function* pagesOf(entries: readonly StoreEntry[], size: number): Generator<readonly StoreEntry[]> {
  for (let at = 0; at < entries.length; at += size) yield entries.slice(at, at + size);
}

/** Safety: a chained batch has copied a value by the time `put` returns. */
const checksumBuffer = Buffer.allocUnsafeSlow(64 * 1024);

function fill(batch: Batch, writes: Iterable<StoreWrite>): Batch {
  for (const write of writes) {
    if (write.type === "put")
      batch.put(asBuffer(write.key), appendChecksum(write.key, write.value, checksumBuffer));
    else batch.del(asBuffer(write.key));
  }
  return batch;
}
