import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Store, type StoreEntry, type StoreWrite } from "@quorate/mvcc";
import test, { type ExecutionContext } from "ava";
import { Level } from "level";
import { readManifest, tableStarts } from "../src/level-manifest.ts";
import { LevelStore } from "../src/level-store.ts";

const HEAD_BYTES = 200;
const KEYS = 20_000;
const keyOf = (at: number) => Buffer.from(`k${String(at).padStart(5, "0")}`);
const valueAt = (at: number) => Buffer.alloc((at * 37) % 600, `${at}.`);
const lineOf = (key: Uint8Array, value: Uint8Array, bytes = value.length) =>
  `${key} ${bytes} ${value.subarray(0, HEAD_BYTES)}`;
const isKept = (at: number) => at % 7 !== 0;
const expected = (from = 0, to = KEYS) =>
  Array.from({ length: to - from }, (_, at) => from + at)
    .filter(isKept)
    .map((at) => lineOf(keyOf(at), valueAt(at)));

async function newFolder(t: ExecutionContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "quorate-level-"));
  t.teardown(() => rm(folder, { recursive: true }));
  return folder;
}

async function openLarge(t: ExecutionContext, folder: string): Promise<LevelStore> {
  const store = await LevelStore.open(folder, { largeBytes: 0 });
  t.teardown(() => store.close());
  return store;
}

/** Many tables, with deletions in later ones. */
async function filledFolder(t: ExecutionContext): Promise<string> {
  const folder = await newFolder(t);
  const store = await LevelStore.open(folder, { writeBufferBytes: 256 << 10 });
  const all = Array.from({ length: KEYS }, (_, at) => at);
  const writes: StoreWrite[] = [
    ...all.map((at) => ({ type: "put" as const, key: keyOf(at), value: valueAt(at) })),
    ...all.filter((at) => !isKept(at)).map((at) => ({ type: "del" as const, key: keyOf(at) })),
  ];
  for (let at = 0; at < writes.length; at += 500) await store.write(writes.slice(at, at + 500));
  await store.close();
  return folder;
}

async function entriesOf(pages: AsyncIterable<readonly StoreEntry[]>, found: StoreEntry[] = []) {
  for await (const page of pages) found.push(...page);
  return found;
}

const linesOf = (entries: StoreEntry[]) =>
  entries.map((entry) => lineOf(entry[0], entry[1], entry.valueBytes));
const headsOf = (store: LevelStore, range = {}) => store.pages(range, 300, { headBytes: HEAD_BYTES });

test("a large store's thread sends the heads of a range in order, across tables", async (t) => {
  const folder = await filledFolder(t);
  const store = await openLarge(t, folder);
  t.true(tableStarts(await readManifest(folder)).length > 3);
  const entries = await entriesOf(headsOf(store));
  t.true(entries.every((entry) => entry.valueBytes !== undefined && entry[1].length <= HEAD_BYTES));
  t.is(linesOf(entries).join(), expected().join());
  const part = await entriesOf(headsOf(store, { start: keyOf(5_001), end: keyOf(9_000) }));
  t.is(linesOf(part).join(), expected(5_001, 9_000).join());
});

test("a write waits for the thread's iterators, is not shown, and goes on after a break", async (t) => {
  const store = await openLarge(t, await filledFolder(t));
  const seen: StoreEntry[] = [];
  let written: Promise<number> | undefined;
  for await (const page of headsOf(store)) {
    seen.push(...page);
    written ??= store.write([{ type: "del", key: keyOf(KEYS - 2) }]).then(() => seen.length);
  }
  t.is(linesOf(seen).join(), expected().join());
  t.is(await written, seen.length);
  for await (const _ of headsOf(store)) break;
  await store.write([{ type: "del", key: keyOf(1) }]);
  t.is(store.getSync(keyOf(1)), undefined);
});

test("damage behind a value's head is found, though LevelDB's checksums hold", async (t) => {
  const folder = await filledFolder(t);
  const raw = new Level<Buffer, Buffer>(folder, { keyEncoding: "buffer", valueEncoding: "buffer" });
  const key = keyOf(15_010);
  const value = (await raw.get(key))!;
  value[HEAD_BYTES + 10]! ^= 1;
  await raw.put(key, value);
  await raw.close();
  const seen: StoreEntry[] = [];
  await t.throwsAsync(entriesOf(headsOf(await openLarge(t, folder)), seen), {
    code: "STATE_DAMAGED",
    message: new RegExp(key.toString("hex")),
  });
  t.is(linesOf(seen).join(), expected().slice(0, seen.length).join());
});

test("a large state opens with keys of any length, and its size", async (t) => {
  const folder = await newFolder(t);
  const ids = { clusterId: 1n, memberId: 1n };
  const small = await LevelStore.open(folder);
  const before = await Store.open(small, ids);
  const keys = [1, 226, 227, 228, 5_000].map((length) => "k".repeat(length));
  for (const [at, key] of keys.entries()) {
    const request = { key: Buffer.from(key), value: Buffer.alloc(1_000, at) };
    before.apply({ op: "put", request }, { index: at + 1, term: 1 });
  }
  await small.write(before.takeBatch().writes);
  await small.close();
  const after = await Store.open(await openLarge(t, folder), ids);
  t.deepEqual(
    keys.filter((key) => after.index.find(key)?.isLive),
    keys,
  );
  t.deepEqual([after.index.size, after.valueBytes], [keys.length, before.valueBytes]);
});
