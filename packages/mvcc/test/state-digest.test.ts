import test from "ava";
import type { Command } from "../src/command.ts";
import { MemoryOrderedStore } from "../src/memory-ordered-store.ts";
import type { StoreWrite } from "../src/ordered-store.ts";
import { leaseKey, pairBytes, revisionKey } from "../src/record.ts";
import { APPLIED_KEY } from "../src/state-digest.ts";
import type { RecordBytes } from "../src/state-record.ts";
import { Store } from "../src/store.ts";

const IDS = { clusterId: 1n, memberId: 1n };
const DAMAGED = { code: "STATE_DAMAGED" };
const b = (text: string) => Buffer.from(text);
const put = (key: Uint8Array, value: Uint8Array): StoreWrite => ({ type: "put", key, value });

/** Revisions 2 to 31 over five keys, a lease and a role; compacted at 20, of which `slices` are done. */
async function filled(slices = Number.POSITIVE_INFINITY) {
  const disk = new MemoryOrderedStore();
  const store = await Store.open(disk, IDS);
  const commands: Command[] = [
    { op: "lease-grant", id: 7n, ttlSeconds: 60 },
    { op: "lease-grant", id: 8n, ttlSeconds: 60 },
    { op: "lease-checkpoint", leases: [{ id: 7n, remainingSeconds: 30 }] },
    { op: "lease-revoke", id: 8n },
    { op: "auth", request: { type: "role-add", role: "reader" } },
    ...Array.from(
      { length: 30 },
      (_, i): Command => ({ op: "put", request: { key: b(`k${i % 5}`), value: b(`${i}`) } }),
    ),
    { op: "compact", revision: 20 },
  ];
  for (const [at, command] of commands.entries()) store.apply(command, { index: at + 1, term: 1 });
  const first = store.records.stored(2, 0);
  await disk.write(store.takeBatch([put(b("d/driver"), b("own"))]).writes);
  for (let slice = 0; slice < slices && store.pumpCompaction(1); slice++);
  await disk.write(store.takeBatch().writes);
  return { disk, store, first };
}

async function copyOf(store: Store): Promise<MemoryOrderedStore> {
  const copy = new MemoryOrderedStore();
  const take = (page: readonly RecordBytes[]) => copy.write(page.map(([key, value]) => put(key, value)));
  const history = store.freeze();
  for await (const page of history.otherPages()) await take(page);
  for await (const page of history.pages(4)) {
    await take(page);
    store.pumpCompaction(1);
  }
  await take([history.appliedRecord()]);
  history.release();
  return copy;
}

test("whichever record is lost, the state does not open", async (t) => {
  const { disk } = await filled();
  const records: RecordBytes[] = [];
  for await (const page of disk.pages({})) records.push(...page);
  t.true(records.length > 20);
  for (const [key, value] of records) {
    await disk.write([{ type: "del", key }]);
    await t.throwsAsync(Store.open(disk, IDS), DAMAGED, Buffer.from(key).toString("hex"));
    await disk.write([put(key, value)]);
  }
  t.is((await Store.open(disk, IDS)).revision, 31);
});

test("a record that is back, moved or has an older value fails a start and a copy", async (t) => {
  const faults: ((first: Uint8Array) => StoreWrite[])[] = [
    (first) => [put(revisionKey(2, 0), first)],
    (first) => [put(revisionKey(2, 0), first), { type: "del", key: revisionKey(25, 0) }],
    () => [{ type: "del", key: revisionKey(31, 0) }],
    () => [put(leaseKey(7n), pairBytes(60, 0))],
    () => [put(leaseKey(8n), pairBytes(60, 0))],
    () => [put(b("d/driver"), b("old"))],
  ];
  for (const fault of faults) {
    const { disk, store, first } = await filled();
    await disk.write(fault(first));
    await t.throwsAsync(Store.open(disk, IDS), DAMAGED);
    await t.throwsAsync(copyOf(store), DAMAGED);
  }
});

test("a copy that is made during a compaction has its own digest, and is checked too", async (t) => {
  const { disk, store } = await filled(1);
  t.true(store.isCompacting);
  const copy = await copyOf(store);
  t.is((await Store.open(copy, IDS)).revision, 31);
  await copy.write([{ type: "del", key: revisionKey(17, 0) }]);
  await t.throwsAsync(Store.open(copy, IDS), {
    message: /15 records of revisions were read, 16 were written/,
  });
  const other = await filled(1);
  await other.disk.write([{ type: "del", key: revisionKey(17, 0) }]);
  await t.throwsAsync(copyOf(other.store), DAMAGED);
  t.truthy(await Store.open(disk, IDS));
});

test("what is written after the history was frozen is not taken for damage", async (t) => {
  const { disk, store } = await filled();
  const history = store.freeze();
  store.apply({ op: "lease-revoke", id: 7n }, { index: 100, term: 1 });
  await disk.write(store.takeBatch().writes);
  const records: RecordBytes[] = [];
  for await (const page of history.otherPages()) records.push(...page);
  t.true(records.some(([key]) => leaseKey(7n).equals(key)));
});

test("a state without a digest gets one, unless revisions are missing from it", async (t) => {
  const { disk } = await filled();
  const withDigest = Buffer.from(disk.getSync(APPLIED_KEY)!);
  const without = put(APPLIED_KEY, withDigest.subarray(0, 16));
  await disk.write([without]);
  await disk.write((await Store.open(disk, IDS)).takeBatch().writes);
  t.deepEqual(Buffer.from(disk.getSync(APPLIED_KEY)!), withDigest);
  await disk.write([without, { type: "del", key: revisionKey(31, 0) }]);
  await t.throwsAsync(Store.open(disk, IDS), { ...DAMAGED, message: /records of 1 revisions are missing/ });
});
