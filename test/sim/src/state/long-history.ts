/**
 * The applied state over a long history: objects come, change and go, each day's history is compacted, and
 * somebody copies the state all the time, as backups and new followers do. The real store on the real disk,
 * beside a twin in memory that gets the same commands. In the end the state is opened again and must hold
 * what the twin holds, record by record: nothing lost, and nothing back that a compaction had dropped.
 */
import { randomBytes } from "node:crypto";
import { Readable } from "node:stream";
import { crc32 } from "node:zlib";
import { type Random, seededRandom } from "@quorate/base";
import { LevelStore } from "@quorate/disk";
import { type Command, MemoryOrderedStore, type OrderedStore, Store, type StoreOptions } from "@quorate/mvcc";
import { decodeState, encodeState } from "@quorate/replica";

/** How long a history, and where. */
export interface LongHistoryOptions {
  /** An absent or empty folder for the state. */
  readonly folder: string;
  readonly days: number;
  readonly seed: number;
}

/** What became of it. */
export interface LongHistoryReport {
  readonly days: number;
  readonly commands: number;
  /** Copies that were made meanwhile, each checked to be the state of one revision. */
  readonly copies: number;
  readonly records: number;
  /** Records that the state should hold and does not, or the other way round; broken copies. */
  readonly violations: readonly string[];
}

const OPTIONS: StoreOptions = { clusterId: 1n, memberId: 1n, quotaBytes: -1 };
const OBJECTS_A_DAY = 300;
/** Commands that reach the disk together. */
const BATCH = 25;
/**
 * A record and the deletion of its neighbour make a block of LevelDB together, with which a table may end:
 * between two versions of one key.
 */
const VALUE_BYTES = 3_982;
/** Small tables: their ends are what matters. */
const SIZES = { writeBufferBytes: 512 * 1024, blockBytes: 4096, tableBytes: 1024 * 1024 };

/** What can't be compressed. */
const NOISE = randomBytes(2 ** 20);

const bytes = (text: string) => Buffer.from(text);

/** One store that gets every command, and its ordered store. */
class Side {
  readonly disk: OrderedStore;
  readonly store: Store;
  #index = 0;

  constructor(disk: OrderedStore, store: Store) {
    this.disk = disk;
    this.store = store;
  }

  apply(command: Command): void {
    const result = this.store.apply(command, { index: ++this.#index, term: 1 });
    if (!result.ok) throw result.error;
  }

  write(): Promise<void> {
    return this.disk.write(this.store.takeBatch().writes);
  }

  /** An entry without a command. */
  pass(): Promise<void> {
    this.store.skip({ index: ++this.#index, term: 1 });
    return this.write();
  }

  async compact(revision: number): Promise<void> {
    this.apply({ op: "compact", revision });
    await this.dropCompacted();
  }

  async dropCompacted(): Promise<void> {
    while (this.store.pumpCompaction()) await this.write();
    await this.write();
  }
}

async function openSide(disk: OrderedStore): Promise<Side> {
  return new Side(disk, await Store.open(disk, OPTIONS));
}

function hashOf(store: Store, revision: number): number {
  const walk = store.hashKv(revision);
  for (;;) {
    const step = walk.next();
    if (step.done) return step.value.hash;
  }
}

/** Copies of the state, one after the other, each read a chunk at a time between writes. */
class Copies {
  readonly #side: Side;
  readonly violations: string[] = [];
  count = 0;
  #chunks: AsyncIterator<Uint8Array> | undefined;
  #end: () => Promise<void> = async () => {};

  constructor(side: Side) {
    this.#side = side;
  }

  /** Reads a chunk of the copy under way, or begins the next. */
  async step(): Promise<void> {
    this.#chunks ??= this.#begin();
    const { done } = await this.#chunks.next();
    if (done) await this.finish();
  }

  /** Reads the copy under way to its end and compares it with what the state was when it began. */
  async finish(): Promise<void> {
    while (this.#chunks && !(await this.#chunks.next()).done) {}
    this.#chunks = undefined;
    await this.#end();
    this.#end = async () => {};
  }

  #begin(): AsyncIterator<Uint8Array> {
    const { store } = this.#side;
    const { revision } = store;
    const expected = hashOf(store, revision);
    const history = store.freeze();
    const chunks: Uint8Array[] = [];
    this.#end = async () => {
      history.release();
      this.count++;
      const copy = new MemoryOrderedStore();
      await decodeState(Readable.from(chunks), copy);
      const copied = await Store.open(copy, OPTIONS);
      if (copied.revision === revision && hashOf(copied, revision) === expected) return;
      this.violations.push(`a copy of revision ${revision} holds another state, of ${copied.revision}`);
    };
    return (async function* () {
      for await (const chunk of encodeState(history)) {
        chunks.push(chunk);
        yield chunk;
      }
    })();
  }
}

async function recordsOf(disk: OrderedStore): Promise<Map<string, number>> {
  const found = new Map<string, number>();
  for await (const page of disk.pages({})) {
    for (const [key, value] of page) found.set(Buffer.from(key).toString("hex"), crc32(value));
  }
  return found;
}

async function differences(state: OrderedStore, twin: OrderedStore): Promise<string[]> {
  const [found, expected] = [await recordsOf(state), await recordsOf(twin)];
  const wrong = [...found.keys()]
    .filter((key) => !expected.has(key))
    .map((key) => `record ${key} is back though it was dropped`);
  for (const [key, sum] of expected) {
    if (found.get(key) !== sum) wrong.push(`record ${key} is ${found.has(key) ? "an older one" : "missing"}`);
  }
  return wrong;
}

/** A day's commands: its objects are made, some change, those of the day before yesterday go. */
function* commandsOf(day: number, random: Random): Generator<Command> {
  const nameOf = (of: number, i: number) => bytes(`/registry/events/day-${of}/${String(i).padStart(6, "0")}`);
  const put = (key: Buffer): Command => {
    const at = random.int(NOISE.length - VALUE_BYTES);
    return { op: "put", request: { key, value: NOISE.subarray(at, at + VALUE_BYTES) } };
  };
  for (let i = 0; i < OBJECTS_A_DAY; i++) {
    yield put(nameOf(day, i));
    if (i % 10 === 0) yield put(nameOf(day, random.int(i + 1)));
    if (day > 2) yield { op: "delete-range", request: { key: nameOf(day - 2, i) } };
  }
}

/** Runs the history. Rejects where the product fails; what is wrong with the state is in the report. */
export async function runLongHistory({ folder, days, seed }: LongHistoryOptions): Promise<LongHistoryReport> {
  const random = seededRandom(seed);
  const level = await LevelStore.open(folder, SIZES);
  const [side, twin] = [await openSide(level), await openSide(new MemoryOrderedStore())];
  const copies = new Copies(side);
  let commands = 0;
  for (let day = 1; day <= days; day++) {
    for (const command of commandsOf(day, random)) {
      side.apply(command);
      twin.apply(command);
      if (++commands % BATCH === 0) await Promise.all([side.write(), twin.write(), copies.step()]);
    }
    // A copy is under way while the day's history is dropped.
    await copies.step();
    const { revision } = twin.store;
    await Promise.all([side.compact(revision), twin.compact(revision)]);
    // What LevelDB does by itself in time.
    await level.reclaim();
    await copies.finish();
    await copies.step();
    await copies.finish();
    // At night there is only bookkeeping: terms begin, members tell of themselves.
    for (const one of [side, twin]) await one.pass();
    await level.reclaim();
  }
  await side.dropCompacted();
  await level.close();
  const again = await LevelStore.open(folder, SIZES);
  await again.reclaim();
  const wrong = await differences(again, twin.disk);
  const records = (await recordsOf(again)).size;
  await again.close();
  return { days, commands, copies: copies.count, records, violations: [...copies.violations, ...wrong] };
}
