import { MemoryFileSystem, WriteAheadLog } from "@quorate/disk";
import { MemoryOrderedStore, type StoreWrite } from "@quorate/mvcc";
import { type Entry, MemoryRaftLog } from "@quorate/raft";
import test from "ava";
import { LogTrimmer, type TrimmedLog } from "../src/log/log-trimmer.ts";
import { LogWriter } from "../src/log/log-writer.ts";

const CONF = { voters: [1n], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false };
const IDENTITY = { folder: "/log", clusterId: 1n, memberId: 1n };
const entries = Array.from(
  { length: 10 },
  (_, i): Entry => ({ index: i + 1, term: 1, type: "normal", data: Buffer.from("x") }),
);

/** A state whose sync ends when the test says so. */
class HeldStore extends MemoryOrderedStore {
  readonly synced = Promise.withResolvers<void>();

  override async write(batch: readonly StoreWrite[]): Promise<void> {
    await super.write(batch);
    await this.synced.promise;
  }
}

async function open(more: Partial<TrimmedLog> = {}) {
  const fs = new MemoryFileSystem();
  const { log: durable } = await WriteAheadLog.open({ fs, ...IDENTITY });
  const log = new MemoryRaftLog();
  log.append(entries);
  const failed = (error: Error): never => {
    throw error;
  };
  const writer = new LogWriter(durable, () => 0, { persisted: () => {}, failed });
  writer.write({ entries, mustSync: true, afterPersist: [] });
  const snapshots = { isInstalling: false, neededFrom: () => undefined };
  const options = { entriesMax: 5, entriesKept: 2, bytesMax: 1 << 20 };
  const trimmer = new LogTrimmer(options, {
    log,
    writer,
    snapshots,
    isShort: () => false,
    stateBytes: () => 0,
    followers: () => [],
    ...more,
  });
  const reopened = async () => {
    await writer.drained();
    await durable.close();
    return (await WriteAheadLog.open({ fs, ...IDENTITY })).recovered;
  };
  return { log, writer, snapshots, trimmer, reopened, store: new HeldStore() };
}

test("the log is trimmed once what is applied is durable, and keeps some for slow followers", async (t) => {
  const { log, trimmer, store, reopened } = await open();
  const checked = trimmer.check(10, CONF, store);
  t.is(log.firstIndex(), 1);
  store.synced.resolve();
  await checked;
  t.is(log.firstIndex(), 9);
  const { start } = await reopened();
  t.deepEqual(start, { index: 8, term: 1 });
});

test("a log that a snapshot is replacing is not trimmed, nor where the trim was begun before", async (t) => {
  const { log, trimmer, store, snapshots, writer, reopened } = await open();
  const begunBefore = trimmer.check(10, CONF, store);
  snapshots.isInstalling = true;
  writer.reset({ index: 12, term: 2 }, { entries: [], afterPersist: [] }, () => {});
  store.synced.resolve();
  await begunBefore;
  // The state is the snapshot's already, the log in memory not yet.
  await trimmer.check(12, CONF, store);
  t.is(log.firstIndex(), 1);
  const { start } = await reopened();
  t.deepEqual(start, { index: 12, term: 2 });
});

test("beside a large state, the log waits for a follower that can still catch up from it", async (t) => {
  const firstIndexWith = async (
    match: number,
    state: "probe" | "snapshot",
    more: Partial<TrimmedLog> = {},
  ) => {
    const followers = () => [{ match, state }];
    const { log, trimmer, store } = await open({ followers, stateBytes: () => 1 << 30, ...more });
    log.trimTo(2, CONF);
    store.synced.resolve();
    await trimmer.check(10, CONF, store);
    return log.firstIndex();
  };
  t.is(await firstIndexWith(2, "probe"), 3);
  t.is(await firstIndexWith(0, "probe"), 3, "down since before the election");
  t.is(await firstIndexWith(8, "probe"), 9, "caught up");
  t.is(await firstIndexWith(1, "probe"), 9, "too far behind already");
  t.is(await firstIndexWith(0, "snapshot"), 9);
  t.is(await firstIndexWith(2, "probe", { stateBytes: () => 2 << 20 }), 9, "a snapshot is cheap");
  t.is(await firstIndexWith(2, "probe", { isShort: () => true }), 9);
});
