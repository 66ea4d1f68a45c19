import test from "ava";
import type { FrozenHistory } from "../src/frozen-history.ts";
import { MemoryOrderedStore, Store } from "../src/index.ts";
import { readRevision } from "../src/state-record.ts";

const b = (text: string) => Buffer.from(text);

async function openStore() {
  const disk = new MemoryOrderedStore();
  const store = await Store.open(disk, { clusterId: 1n, memberId: 1n, quotaBytes: 1_000 });
  let index = 0;
  const apply = (command: Parameters<Store["apply"]>[0]) => {
    store.apply(command, { index: ++index, term: 1 });
    return disk.write(store.takeBatch().writes);
  };
  return {
    store,
    put: (key: string) => apply({ op: "put", request: { key: b(key), value: b("v") } }),
    remove: (key: string) => apply({ op: "delete-range", request: { key: b(key) } }),
    compact: (revision: number) => apply({ op: "compact", revision }),
    /** Drops what is compacted, as far as that may be. */
    pump: async (keys?: number) => {
      while (store.pumpCompaction(keys)) await disk.write(store.takeBatch().writes);
      await disk.write(store.takeBatch().writes);
    },
    records: async () => {
      let records = 0;
      for await (const page of disk.pages({ start: b("r"), end: b("s") })) records += page.length;
      return records;
    },
  };
}

/** What a walk shows; `between` runs after each page. */
async function seen(history: FrozenHistory, between: () => Promise<unknown> = async () => {}) {
  const found: string[] = [];
  for await (const page of history.pages(1)) {
    for (const record of page) {
      const { main, isTombstone, kv } = readRevision(record);
      found.push(`${isTombstone ? "-" : "+"}${kv.key}@${main}`);
    }
    await between();
  }
  return found;
}

test("a frozen history stays as it was, whatever is written, deleted and compacted meanwhile", async (t) => {
  const { store, put, remove, compact, pump, records } = await openStore();
  for (const key of ["a", "b", "c"]) await put(key);
  await remove("a");
  const history = store.freeze();
  const whole = ["+a@2", "+b@3", "+c@4", "-a@5"];
  const change = async () => {
    await put("b");
    await remove("c");
    await compact(store.revision);
    await pump();
    await put("c");
  };
  t.deepEqual(await seen(history, change), whole);
  t.deepEqual(await seen(history), whole, "a second walk shows the same");
  history.release();
  await pump();
  t.is(await records(), 3, "b, the last deletion of c at the compaction, and c");
});

test("a deletion that is dropped behind the walk does not bring its key back", async (t) => {
  const { store, put, remove, compact, pump } = await openStore();
  await put("gone");
  await put("kept");
  await remove("gone");
  await put("last");
  await compact(5);
  const history = store.freeze();
  t.deepEqual(await seen(history, pump), ["+kept@3", "+last@5"]);
  t.deepEqual(await seen(history), ["+kept@3", "+last@5"]);
  history.release();
});

test("what was compacted before the oldest reader is dropped, though readers always overlap", async (t) => {
  const { store, put, compact, pump, records } = await openStore();
  let before = store.freeze();
  for (let round = 0; round < 50; round++) {
    for (let i = 0; i < 10; i++) await put("k");
    await compact(store.revision);
    const next = store.freeze();
    before.release();
    before = next;
    await pump();
    t.true((await records()) <= 20);
  }
  before.release();
  await pump();
  t.is(await records(), 1);
});

test("a copy ends where the space that it holds is needed, and no quota counts what it holds", async (t) => {
  const { store, put, compact, pump, records } = await openStore();
  for (let i = 0; i < 100; i++) await put("k");
  const history = store.freeze();
  const walk = history.pages(10);
  await walk.next();
  store.endCopies();
  await walk.next();
  await compact(store.revision);
  t.false(store.isOverQuota, "though more is held than the quota allows");
  await pump();
  t.is(await records(), 100);
  store.endCopies();
  t.true(store.isOverQuota);
  await pump();
  t.is(await records(), 1);
  t.false(store.isOverQuota);
  await t.throwsAsync(async () => walk.next(), { code: "SNAPSHOT_BROKEN", message: /nearly full/ });
  history.release();
});

test("a walk ends at its next page once the caller has given up", async (t) => {
  const { store, put } = await openStore();
  for (const key of ["a", "b"]) await put(key);
  const caller = new AbortController();
  const history = store.freeze(caller.signal);
  await t.throwsAsync(
    seen(history, async () => caller.abort()),
    { name: "AbortError" },
  );
  history.release();
});
