import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "ava";
import { Level } from "level";
import { PageIterator } from "../src/level-page.ts";

const ALL = { start: undefined, end: undefined, after: undefined };

// Alone in its file, since it looks at the memory of the process.
test("500 MB of pages that were read hold no memory", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "quorate-level-"));
  const database = new Level<Buffer, Buffer>(folder, { keyEncoding: "buffer", valueEncoding: "buffer" });
  t.teardown(() => database.close().then(() => rm(folder, { recursive: true })));
  for (let key = 0; key < 12; key++) await database.put(Buffer.of(key), Buffer.alloc(100_000, 1));
  const before = process.memoryUsage.rss();
  for (let time = 0; time < 500; time++) {
    const iterator = new PageIterator(database, ALL, true);
    const page = await iterator.next(10);
    await iterator.close();
    t.is(page.length, 10);
    for (const [, value] of page) (value.buffer as ArrayBuffer).transfer(0);
  }
  const grown = process.memoryUsage.rss() - before;
  t.true(grown < 150e6, `${grown} bytes more`);
});
