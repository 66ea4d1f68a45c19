import { finishSteps } from "@quorate/base";
import type { RequestOp } from "@quorate/mvcc";
import test, { type ExecutionContext } from "ava";
import { TestCluster, type TestMember } from "./cluster-fixture.ts";

const bytes = (text: string) => Buffer.from(text);
const KEYS = 12_000;
const PREFIX = { key: bytes("k"), rangeEnd: bytes("l") };

async function filled(t: ExecutionContext, size: number) {
  const cluster = await TestCluster.start(size, { electionMs: 1000, requestTimeoutMs: 60_000 });
  t.teardown(() => cluster.stop());
  const leader = await cluster.leader();
  await leader.kv.leaseGrant({ id: 1n, ttlSeconds: 600 });
  const success = Array.from({ length: KEYS }, (_, at): RequestOp => {
    return { op: "put", request: { key: bytes(`k${at}`), value: bytes("v"), lease: 1n } };
  });
  await leader.replica.propose({ op: "txn", request: { compare: [], success, failure: [] } });
  await leader.replica.withWrittenState(() => {});
  return { cluster, leader };
}

/** Resolves in the first turn in which `holds` does. */
async function turnIn(holds: () => boolean): Promise<void> {
  while (!holds()) await new Promise(setImmediate);
}

const hashOf = ({ replica }: TestMember) => finishSteps(replica.store.hashKv());

test("a large delete is served around, and shows whole or not at all", async (t) => {
  const { leader } = await filled(t, 1);
  const { kv, replica } = leader;
  const deleted = kv.deleteRange({ ...PREFIX, prevKv: true });
  await turnIn(() => replica.store.isApplying);
  t.is(replica.store.range({ ...PREFIX, countOnly: true }).count, KEYS);
  const status = kv.leaseTimeToLive(1n, true);
  const frozenAt = replica.withWrittenState(({ store }) => {
    const history = store.freeze();
    history.release();
    return history.revision;
  });
  const { header } = await kv.put({ key: bytes("other"), value: bytes("v") });
  t.true((await frozenAt) >= header.revision - 1);
  t.deepEqual((await status).keys, []);
  t.like(await deleted, { deleted: KEYS, prevKvs: { length: KEYS } });
});

test("a member that is killed before a large revocation is on disk reaches the others' state", async (t) => {
  const { cluster, leader } = await filled(t, 3);
  const follower = cluster.running.find((member) => member !== leader)!;
  await follower.kv.barrier();
  await follower.replica.withWrittenState(() => {});
  const revoked = leader.kv.leaseRevoke(1n);
  await turnIn(() => follower.replica.store.leases.size === 0);
  t.true(follower.replica.store.isAheadOfDisk);
  await cluster.kill(follower.id);
  await revoked;
  const back = await cluster.open(follower.id);
  t.is((await back.kv.range(PREFIX)).count, 0);
  t.deepEqual(hashOf(back), hashOf(leader));
});

test("large ranges of a transaction show its own revision, and hold up no later write", async (t) => {
  const { leader } = await filled(t, 1);
  const range: RequestOp = { op: "range", request: PREFIX };
  const put: RequestOp = { op: "put", request: { key: bytes("k+"), value: bytes("v") } };
  const { revision } = leader.replica.store;
  const txn = leader.kv.txn({ compare: [], success: [range, put, range], failure: [] });
  await turnIn(() => leader.replica.store.revision > revision);
  const { header } = await leader.kv.deleteRange(PREFIX);
  await leader.kv.compact({ revision: header.revision });
  const sizes = (await txn).responses.map((one) => (one.op === "range" ? one.response.kvs.length : 0));
  t.deepEqual(sizes, [KEYS, 0, KEYS + 1]);
});

test("a stream of large deletes holds up neither a copy of the state nor a compaction", async (t) => {
  const cluster = await TestCluster.start(1, { requestTimeoutMs: 60_000 });
  t.teardown(() => cluster.stop());
  const { kv, replica } = await cluster.leader();
  const success = Array.from({ length: 1100 }, (_, at): RequestOp => {
    return { op: "put", request: { key: bytes(`k${at}`), value: bytes("v") } };
  });
  const round = () => {
    void replica.propose({ op: "txn", request: { compare: [], success, failure: [] } });
    return kv.deleteRange(PREFIX);
  };
  const { header } = await round();
  await replica.withWrittenState(() => {});
  // A disk that takes as long for a large batch as two more rounds do, unless those are held back.
  const { disk } = replica.state;
  const write = disk.write.bind(disk);
  disk.write = async (writes, options) => {
    const written = write(writes, options);
    const revision = replica.store.revision + 4;
    let turns = writes.length > 0 ? 100 : 0;
    await turnIn(() => turns-- === 0 || replica.store.revision >= revision);
    return written;
  };
  const first = round();
  const compacted = kv.compact({ revision: header.revision, physical: true });
  const last = Promise.all(Array.from({ length: 9 }, round));
  const compactedAt = compacted.then(() => replica.store.revision);
  await first;
  const copiedAt = await replica.withWrittenState(({ store }) => store.revision);
  const end = (await last).at(-1)!.header.revision;
  t.deepEqual(
    { copy: copiedAt < end, compaction: (await compactedAt) < end },
    { copy: true, compaction: true },
  );
});
