import test from "ava";
import type { CachedObject } from "../src/cache/cached-object.ts";
import { ObjectTree } from "../src/cache/object-tree.ts";
import { readPage } from "../src/read-page.ts";

const EVERYTHING = { start: "", end: undefined, selects: undefined, hasSelector: false };
const COUNT = 10_240;

test("a list without a selector lets requests run, and is of one moment", async (t) => {
  // Each object takes 10 µs.
  let visited = 0;
  performance.now = () => visited / 100;
  const tree = ObjectTree.empty();
  const keys = Array.from({ length: COUNT }, (_, i) => String(i).padStart(5, "0"));
  for (const key of keys) tree.set(key, { key, requireReadable: () => void visited++ } as CachedObject);
  const view = { tree, revision: 7, start: "" };
  for (const limit of [0, 5_000, 5_120]) {
    const { items, remainingItemCount } = await readPage({ ...view, limit }, EVERYTHING);
    t.deepEqual([items.length, remainingItemCount], limit ? [limit, COUNT - limit] : [COUNT, undefined]);
  }
  await new Promise(setImmediate);
  visited = 0;
  const reading = readPage({ ...view, limit: 0 }, EVERYTHING);
  await new Promise(setImmediate);
  t.true(visited < COUNT / 2, `${visited} objects in two turns`);
  tree.delete(keys.at(-1)!);
  t.deepEqual(
    (await reading).items.map(({ key }) => key),
    keys,
  );
});
