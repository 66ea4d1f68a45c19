import { seededRandom } from "@quorate/base";
import test from "ava";
import { RecordCache } from "../src/record-cache.ts";

const CACHE_BYTES = 2 ** 20;

const viewOf = (bytes: Buffer, start: number, end: number): Buffer => bytes.subarray(start, end);

test("a record is found as it was kept or not at all, and views outlast their slab", (t) => {
  const random = seededRandom(1);
  const cache = new RecordCache(CACHE_BYTES);
  const kept = Array.from({ length: 6_000 }, (_, at) => {
    const [main, sub] = [2 ** 32 - 1_000 + (at >> 1), at % 2];
    const record = Buffer.alloc(50 + random.int(2_000), `${main}.${sub}`);
    cache.keep(main, sub, record);
    return { main, sub, record, view: cache.find(main, sub, viewOf) };
  });
  t.true(kept.every(({ record, view }) => view!.equals(record)));
  const found = kept.filter(({ main, sub }) => cache.find(main, sub, viewOf));
  t.true(found.every(({ main, sub, record }) => cache.find(main, sub, viewOf)!.equals(record)));
  const bytes = found.reduce((sum, { record }) => sum + record.length, 0);
  t.true(bytes > CACHE_BYTES / 2 && bytes <= CACHE_BYTES, `${bytes}`);
});

test("records that fill a slab to its last byte are followed by the next slab", (t) => {
  const cache = new RecordCache(CACHE_BYTES);
  for (let main = 1; main <= 65; main++) cache.keep(main, 0, Buffer.alloc(CACHE_BYTES / 64, main));
  const firstBytes = [16, 17, 64, 65].map((main) => cache.find(main, 0, viewOf)?.[0]);
  t.deepEqual(firstBytes, [undefined, 17, 64, 65]);
});

test("a large record pushes no others out", (t) => {
  const cache = new RecordCache(CACHE_BYTES);
  cache.keep(2, 0, Buffer.alloc(5, "small"));
  cache.keep(3, 0, Buffer.alloc(CACHE_BYTES, 0));
  t.deepEqual([cache.find(2, 0, viewOf)?.toString(), cache.find(3, 0, viewOf)], ["small", undefined]);
});
