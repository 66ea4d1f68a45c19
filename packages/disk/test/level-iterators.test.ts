import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { StoreWrite } from "@quorate/mvcc";
import test, { type ExecutionContext } from "ava";
import { Level } from "level";
import { LevelStore } from "../src/level-store.ts";

const KEYS = [..."abcdefgh"];
const put = (key: string, value: string): StoreWrite => ({
  type: "put",
  key: Buffer.from(key),
  value: Buffer.from(value),
});

/** A store with KEYS, and what it does with LevelDB's iterators from then on. */
async function observedStore(t: ExecutionContext) {
  const folder = await mkdtemp(join(tmpdir(), "quorate-level-"));
  const store = await LevelStore.open(folder);
  await store.write(KEYS.map((key) => put(key, "old")));
  const seen = { opened: 0, open: 0, openAtWrites: [] as number[] };
  const { iterator, batch } = Level.prototype;
  Object.assign(Level.prototype, {
    iterator(options: object) {
      const made = iterator.call(this, options);
      const close = made.close.bind(made);
      seen.opened++;
      seen.open++;
      return Object.assign(made, { close: () => close().then(() => seen.open--) });
    },
    batch() {
      seen.openAtWrites.push(seen.open);
      return batch.call(this);
    },
  });
  t.teardown(async () => {
    Object.assign(Level.prototype, { iterator, batch });
    await store.close();
    await rm(folder, { recursive: true });
  });
  return { store, seen };
}

for (const transient of [false, true]) {
  const pagesOf = (store: LevelStore) => store.pages({}, 2, { transient });
  const mode = transient ? "with read-ahead" : "without read-ahead";

  test.serial(`one iterator serves all pages while nothing is written, ${mode}`, async (t) => {
    const { store, seen } = await observedStore(t);
    const found: string[] = [];
    for await (const page of pagesOf(store)) found.push(...page.map(([key]) => `${key}`));
    t.deepEqual(found, KEYS);
    t.like(seen, { opened: 1, open: 0 });
  });

  test.serial(`no iterator is open during a write between pages, ${mode}`, async (t) => {
    const { store, seen } = await observedStore(t);
    const found: string[] = [];
    for await (const page of pagesOf(store)) {
      found.push(...page.map(([key, value]) => `${key}=${value}`));
      await store.write([...KEYS, "gg"].map((key) => put(key, "new")));
    }
    t.deepEqual(
      found,
      KEYS.map((key) => `${key}=old`),
    );
    t.deepEqual(new Set(seen.openAtWrites), new Set([0]));
  });

  test.serial(`walks that take turns or are abandoned leave no iterator to a write, ${mode}`, async (t) => {
    const { store, seen } = await observedStore(t);
    const walks = [pagesOf(store), pagesOf(store)].map((pages) => pages[Symbol.asyncIterator]());
    const firstKeys: string[] = [];
    for (const walk of [...walks, ...walks]) firstKeys.push(`${(await walk.next()).value[0][0]}`);
    t.deepEqual(firstKeys, ["a", "a", "c", "c"]);
    await store.write([put("a", "new")]);
    t.deepEqual(seen.openAtWrites, [0]);
  });
}
