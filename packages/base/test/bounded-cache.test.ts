import test from "ava";
import { BoundedCache } from "../src/bounded-cache.ts";

test("the oldest entry is evicted; set and touch renew an entry, get does not", (t) => {
  const evicted: number[] = [];
  const cache = new BoundedCache<string, number>(2, (value) => evicted.push(value));
  cache.set("a", 1).set("b", 2);
  t.is(cache.get("a"), 1);
  cache.set("c", 3);
  t.is(cache.touch("b"), 2);
  cache.set("d", 4).set("b", 5).set("e", 6);
  t.is(cache.touch("a"), undefined);
  t.deepEqual([...cache.values()], [5, 6]);
  cache.clear();
  t.deepEqual(evicted, [1, 3, 4]);
});
