import type { Socket } from "node:net";
import { crc32 } from "node:zlib";
import { ManualClock } from "@quorate/base";
import type { StateStorage } from "@quorate/mvcc";
import test from "ava";
import type { ByteReader } from "../src/codec/byte-reader.ts";
import { FRAME, FrameParser } from "../src/peers/peer-frame.ts";
import type { SnapshotHead } from "../src/peers/peer-transport.ts";
import { IncomingSnapshot } from "../src/snapshots/incoming-snapshot.ts";
import { SnapshotReceiver } from "../src/snapshots/snapshot-receiver.ts";
import { TestCluster } from "./cluster-fixture.ts";

const bytes = (text: string) => Buffer.from(text);
const TRIM = { entriesMax: 50, entriesKept: 10, bytesMax: 1024 * 1024 };

async function write(cluster: TestCluster, prefix: string, count: number): Promise<void> {
  const { kv } = await cluster.leader();
  await Promise.all(
    Array.from({ length: count }, (_, i) =>
      kv.put({ key: bytes(`${prefix}${i}`), value: bytes("x".repeat(500)) }),
    ),
  );
}

test("a follower behind the trimmed log gets a snapshot and goes on from it, also after a restart", async (t) => {
  const cluster = await TestCluster.start(3, { trim: TRIM });
  t.teardown(() => cluster.stop());
  const leader = await cluster.leader();
  const behind = cluster.running.find((member) => member !== leader)!;
  await write(cluster, "a", 30);
  await cluster.kill(behind.id);
  await write(cluster, "b", 300);
  await cluster.until(() => leader.replica.status().logEntries < 200, "trimmed log");
  const back = await cluster.open(behind.id);
  t.is((await back.kv.range({ key: bytes("a"), rangeEnd: bytes("c"), countOnly: true })).count, 330);
  t.truthy(back.state.installedAt);
  await cluster.until(
    () => leader.replica.status().snapshotsSent[0]?.underWay === 0,
    "the end of the transfer",
  );
  t.like(leader.replica.status().snapshotsSent, [{ id: behind.id, succeeded: 1, failed: 0 }]);
  t.like(back.replica.status().snapshotsReceived, [{ id: leader.id, underWay: 0, succeeded: 1, failed: 0 }]);
  t.is(back.replica.status().snapshotsReceived[0]!.durations.count, 1);
  await write(cluster, "c", 20);
  t.is((await back.kv.range({ key: bytes("a"), rangeEnd: bytes("d"), countOnly: true })).count, 350);
  t.deepEqual(back.replica.status().members, leader.replica.status().members);
  await cluster.kill(behind.id);
  const again = await cluster.open(behind.id);
  t.is((await again.kv.range({ key: bytes("a"), rangeEnd: bytes("d"), countOnly: true })).count, 350);
});

test("watches of a member whose state is replaced end with UNAVAILABLE, and resume without a gap", async (t) => {
  const cluster = await TestCluster.start(3, { trim: TRIM });
  t.teardown(() => cluster.stop());
  const leader = await cluster.leader();
  const cut = cluster.running.find((member) => member !== leader)!;
  const seen: number[] = [];
  let closed: unknown;
  const watchFrom = (startRevision: number): void => {
    cut.kv.watch(
      { key: bytes("a"), rangeEnd: bytes("z"), startRevision },
      {
        batch: (batch) => seen.push(batch.revision),
        closed: (error) => {
          closed = error;
        },
      },
    );
  };
  watchFrom(2);
  await write(cluster, "a", 10);
  await cluster.until(() => seen.length === 10, "first changes");
  cluster.network.isolate(cut.id);
  await write(cluster, "b", 300);
  await cluster.until(() => leader.replica.status().logEntries < 200, "trimmed log");
  cluster.network.heal();
  await cluster.until(() => closed !== undefined, "the end of the watch");
  t.is((closed as { code: string }).code, "UNAVAILABLE");
  watchFrom(seen.at(-1)! + 1);
  await cluster.until(() => seen.length >= 310, "all changes");
  t.deepEqual(
    seen,
    Array.from({ length: 310 }, (_, i) => i + 2),
  );
});

test("a crash between the switch of the state and the log's mark of it is finished at the next start", async (t) => {
  const cluster = await TestCluster.start(3, { trim: TRIM });
  t.teardown(() => cluster.stop());
  const leader = await cluster.leader();
  const behind = cluster.running.find((member) => member !== leader)!;
  await cluster.kill(behind.id);
  await write(cluster, "b", 300);
  await cluster.until(() => leader.replica.status().logEntries < 200, "trimmed log");
  // The log's write that follows the switch fails as in a crash.
  let switched = false;
  behind.fs.fault = (operation) =>
    switched && operation === "write" ? Object.assign(new Error("crash"), { code: "EIO" }) : undefined;
  const half = await cluster.open(behind.id);
  const stage = half.state.stage.bind(half.state);
  half.state.stage = async () => {
    const staged = await stage();
    return {
      ...staged,
      commit: async (point) => {
        await staged.commit(point);
        switched = true;
      },
    };
  };
  await cluster.until(() => half.failure !== undefined, "the crash");
  behind.fs.fault = undefined;
  await cluster.kill(behind.id);
  const back = await cluster.open(behind.id);
  t.is((await back.kv.range({ key: bytes("b"), rangeEnd: bytes("c"), countOnly: true })).count, 300);
});

test("a snapshot that is being installed while the member stops is not thrown away", async (t) => {
  const cluster = await TestCluster.start(3, { trim: TRIM });
  t.teardown(() => cluster.stop());
  const leader = await cluster.leader();
  const behind = cluster.running.find((member) => member !== leader)!;
  await cluster.kill(behind.id);
  await write(cluster, "b", 300);
  await cluster.until(() => leader.replica.status().logEntries < 200, "trimmed log");
  const back = await cluster.open(behind.id);
  const stage = back.state.stage.bind(back.state);
  const [begun, finish] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let isDiscarded = false;
  back.state.stage = async () => ({
    ...(await stage()),
    commit: async () => {
      begun.resolve();
      await finish.promise;
    },
    discard: async () => {
      isDiscarded = true;
    },
  });
  await begun.promise;
  back.running = false;
  await back.replica.stop();
  await new Promise((resolve) => setImmediate(resolve));
  t.false(isDiscarded);
  finish.resolve();
});

test("large chunks are acknowledged before they fill the sender's window", async (t) => {
  const incoming = new IncomingSnapshot(1n, {} as SnapshotHead, new ManualClock(), () => {});
  const sent: number[] = [];
  const parser = new FrameParser();
  const write = (frame: Buffer) => parser.push(frame, (kind) => sent.push(kind));
  incoming.attach({ write, pause() {}, resume() {} } as unknown as Socket);
  const data = Buffer.alloc(1_400_000);
  for (let i = 0; i < 5; i++) incoming.chunk({ uint32: () => crc32(data), bytes: () => data } as ByteReader);
  const chunks = incoming[Symbol.asyncIterator]();
  for (let i = 0; i < 5; i++) await chunks.next();
  t.true(sent.includes(FRAME.snapshotAck));
});

test("a snapshot that is not needed is refused while another one is being received", async (t) => {
  const storage = { stage: () => new Promise(() => {}) } as unknown as StateStorage;
  const handlers = { committedIndex: () => 5, offer: async () => false, note() {} };
  const receiver = new SnapshotReceiver(storage, { clusterId: 1n, memberId: 2n }, handlers);
  const receive = (index: number) =>
    receiver.receive(1n, { meta: { index } } as SnapshotHead, (async function* () {})());
  void receive(9);
  await t.throwsAsync(receive(5), { code: "SNAPSHOT_BROKEN" });
});

test("a stalled copy ends when its history takes the store to twice the quota", async (t) => {
  const cluster = await TestCluster.start(1, { quotaBytes: 100_000 });
  t.teardown(() => cluster.stop());
  const { kv, replica } = await cluster.leader();
  const put = () => kv.put({ key: bytes("a"), value: Buffer.alloc(30_000) });
  await put();
  const copy = replica.store.freeze();
  t.teardown(() => copy.release());
  for (let i = 0; i < 7; i++) await kv.compact({ revision: (await put()).header.revision });
  await cluster.until(() => replica.store.quotaUse < 1, "dropped history");
  await t.throwsAsync(copy.pages().next(), { code: "SNAPSHOT_BROKEN" });
});
