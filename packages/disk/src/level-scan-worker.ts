/**
 * The worker thread of `level-scan.ts`. An iterator can't read while its last page is turned into buffers, so
 * the range is split where tables begin, and a few parts are read at a time.
 */
import { parentPort, workerData } from "node:worker_threads";
import { Level } from "level";
import { readManifest, tableStarts } from "./level-manifest.ts";
import { PageIterator, releaseValue } from "./level-page.ts";
import { HeadWriter, type LevelScan } from "./level-scan.ts";
import { verifyChecksum } from "./value-checksum.ts";

const PAGE_ENTRIES = 1_000;
/** Bound: a part is at most one table of each level, of which only keys and heads are kept. */
const PARTS_AT_ONCE = 3;
/** Bound: messages that the other thread has not finished with. */
const MESSAGES_AHEAD = 16;

const port = parentPort!;
const { folder, range, headBytes } = workerData as LevelScan;
const database = new Level<Buffer, Buffer>(folder, {
  keyEncoding: "buffer",
  valueEncoding: "buffer",
  multithreading: true,
  createIfMissing: false,
});
let ahead = 0;
let isStopped = false;
let wake = (): void => {};
port.on("message", (word: "more" | "stop") => {
  if (word === "more") ahead--;
  else isStopped = true;
  wake();
});

/** The messages for [start, end); undefined if a value is damaged. */
async function readPart(start: Buffer | undefined, end: Buffer | undefined) {
  const iterator = new PageIterator(database, { start, end, after: undefined }, false);
  const heads = new HeadWriter(headBytes);
  try {
    for (;;) {
      const page = await iterator.next(PAGE_ENTRIES);
      if (page.length === 0) return heads.finish();
      for (const [key, sealed] of page) {
        const value = verifyChecksum(key, sealed);
        if (!value) return undefined;
        heads.add(key, value);
        releaseValue(sealed);
      }
    }
  } finally {
    await iterator.close();
  }
}

async function boundsOfParts(): Promise<(Buffer | undefined)[]> {
  const [start, end] = [range.start, range.end].map((key) => key && Buffer.from(key));
  const isInside = (key: Buffer) => (!start || key.compare(start) > 0) && (!end || key.compare(end) < 0);
  return [start, ...tableStarts(await readManifest(folder)).filter(isInside), end];
}

async function scan(): Promise<void> {
  const reading: ReturnType<typeof readPart>[] = [];
  try {
    await database.open();
    const bounds = await boundsOfParts();
    for (let next = 1; !isStopped; ) {
      for (; next < bounds.length && reading.length < PARTS_AT_ONCE; next++)
        reading.push(readPart(bounds[next - 1], bounds[next]).catch(() => undefined));
      const messages = await reading.shift();
      if (!messages) break;
      for (const message of messages) port.postMessage(message, [message.buffer]);
      ahead += messages.length;
      while (ahead >= MESSAGES_AHEAD && !isStopped) await new Promise<void>((resolve) => (wake = resolve));
    }
  } finally {
    await Promise.all(reading);
    await database.close();
    port.close();
  }
}

void scan();
