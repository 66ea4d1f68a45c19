import { seededRandom } from "@quorate/base";
import test from "ava";
import { encodeRecord } from "../src/record.ts";
import { RecordCache } from "../src/record-cache.ts";

const CACHE_BYTES = 2 ** 20;
const NUMBERS = { createRevision: 2 ** 40, modRevision: 1, version: 3, lease: 2n ** 63n };
const key = Buffer.from("k");
const OVERHEAD_BYTES = encodeRecord({ ...NUMBERS, key, value: Buffer.alloc(0) }).length;

/** Of so many bytes in all. */
function recordOf(bytes: number, fill: string | number): Buffer {
  return encodeRecord({ ...NUMBERS, key, value: Buffer.alloc(bytes - OVERHEAD_BYTES, fill) });
}

test("a record is found as it was kept or not at all, and views outlast their slab", (t) => {
  const random = seededRandom(1);
  const cache = new RecordCache(CACHE_BYTES);
  const kept = Array.from({ length: 6_000 }, (_, at) => {
    const [main, sub] = [2 ** 32 - 1_000 + (at >> 1), at % 2];
    const record = recordOf(50 + random.int(2_000), `${main}.${sub}`);
    cache.keep(main, sub, record);
    return { main, sub, record, view: cache.find(main, sub) };
  });
  t.true(kept.every(({ record, view }) => encodeRecord(view!).equals(record)));
  const found = kept.filter(({ main, sub }) => cache.find(main, sub));
  t.true(found.every(({ main, sub, record }) => encodeRecord(cache.find(main, sub)!).equals(record)));
  const bytes = found.reduce((sum, { record }) => sum + record.length, 0);
  t.true(bytes > CACHE_BYTES / 2 && bytes <= CACHE_BYTES, `${bytes}`);
});

test("records that fill a slab to its last byte are followed by the next slab", (t) => {
  const cache = new RecordCache(CACHE_BYTES);
  for (let main = 1; main <= 65; main++) cache.keep(main, 0, recordOf(CACHE_BYTES / 64, main));
  const firstBytes = [16, 17, 64, 65].map((main) => cache.find(main, 0)?.value[0]);
  t.deepEqual(firstBytes, [undefined, 17, 64, 65]);
});

test("a large record pushes no others out", (t) => {
  const cache = new RecordCache(CACHE_BYTES);
  cache.keep(2, 0, recordOf(OVERHEAD_BYTES + 5, "small"));
  cache.keep(3, 0, recordOf(CACHE_BYTES, 0));
  t.deepEqual([cache.find(2, 0)?.value.toString(), cache.find(3, 0)], ["small", undefined]);
});
