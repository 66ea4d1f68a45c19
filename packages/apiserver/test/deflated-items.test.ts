import { gunzipSync } from "node:zlib";
import { ManualClock, seededRandom } from "@quorate/base";
import type { StoredObject } from "@quorate/registry";
import test from "ava";
import { DeflatedItems } from "../src/response/deflated-items.ts";
import { protobufListChunks } from "../src/response/protobuf-list-chunks.ts";

const [head, tail] = [Buffer.from("head"), Buffer.from("tail")];
let serial = 0;

const objectOf = (bytes: number) =>
  ({ bytes, serial, message: Buffer.alloc(bytes, `object ${serial++} `) }) as StoredObject;

/** Also returns whether the stream decompresses to the list. */
async function send(cache: DeflatedItems, items: readonly StoredObject[], form = "v1") {
  const messages = items.map(({ message }) => message!);
  const noFrame = { head: Buffer.alloc(0), tail: Buffer.alloc(0) };
  const encode = (start: number, end: number) => protobufListChunks(noFrame, messages.slice(start, end));
  const chunks: Buffer[] = [];
  for (const chunk of cache.gzip(form, { head, items, tail, encode })) chunks.push(await chunk);
  const plain = Buffer.concat([...protobufListChunks({ head, tail }, messages)]);
  return { chunks, isRight: gunzipSync(Buffer.concat(chunks)).equals(plain) };
}

test("lists decompress to their objects through changes, pages and selectors", async (t) => {
  const random = seededRandom(7);
  const below = (limit: number) => Math.floor(random.next() * limit);
  const cache = new DeflatedItems(new ManualClock());
  const next = () => objectOf([1, 300, 9_000, 9_000, 40_000, 200_000][below(6)]!);
  const items = Array.from({ length: 60 }, next);
  for (let round = 0; round < 60; round++) {
    items.splice(below(items.length), below(3), ...Array.from({ length: below(3) }, next));
    const from = below(items.length);
    const listed = [items, items.slice(from, from + below(20)), items.filter(() => below(5) > 0)][round % 3]!;
    const both = await Promise.all([send(cache, listed), send(cache, items)]);
    t.true(
      both.every(({ isRight }) => isRight),
      `round ${round}`,
    );
  }
});

test("for two minutes, only the run of a changed object is compressed again", async (t) => {
  const clock = new ManualClock();
  const cache = new DeflatedItems(clock);
  const items = Array.from({ length: 200 }, () => objectOf(8_000));
  const { chunks: first } = await send(cache, items);
  const fresh = async (form?: string) =>
    (await send(cache, items, form)).chunks.filter((chunk) => !first.includes(chunk)).length;
  const ofFrame = await fresh();
  items[100] = objectOf(8_000);
  t.deepEqual([ofFrame, await fresh(), await fresh("partial")], [3, 4, first.length - 1]);
  clock.advance(120_000);
  t.is(await fresh(), first.length - 1);
  clock.advance(120_000);
  t.is(clock.pendingTimers(), 0);
});

test("fewer runs are made ahead where they are large objects", async (t) => {
  const items = Array.from({ length: 5 }, () => objectOf(700_000));
  let encoded = 0;
  const encode = (start: number) => {
    encoded++;
    return [items[start]!.message!];
  };
  const [first] = new DeflatedItems(new ManualClock()).pieces("v1", { items, encode });
  t.is(encoded, 3);
  await first!.deflated;
});

test("several runs are being compressed while the first is awaited, but not all", async (t) => {
  const items = Array.from({ length: 40 }, () => objectOf(100_000));
  let encoded = 0;
  const encode = (start: number, end: number) => {
    encoded += end - start;
    return [Buffer.from(items[start]!.message!)];
  };
  const [, first] = new DeflatedItems(new ManualClock()).gzip("v1", { head, items, tail, encode });
  await first;
  t.is(encoded, 15);
});

test("changed runs are compressed together, though cached ones lie between them", async (t) => {
  const cache = new DeflatedItems(new ManualClock());
  const items = Array.from({ length: 100 }, () => objectOf(100_000));
  await send(cache, items);
  for (let at = 9; at < 100; at += 10) items[at] = objectOf(100_000);
  let encoded = 0;
  const encode = () => [Buffer.from(String(encoded++))];
  const [, first] = cache.gzip("v1", { head, items, tail, encode });
  await first;
  t.is(encoded, 10);
});

test("runs last while lists use them, stay large under churn, and outlive the stale ones", async (t) => {
  const [clock, random] = [new ManualClock(), seededRandom(3)];
  const cache = new DeflatedItems(clock, 60_000);
  const items = Array.from({ length: 280 }, () => objectOf(8_000));
  const anywhere = () => Math.floor(random.next() * items.length);
  let { chunks: last } = await send(cache, items);
  const fewest = last.length;
  for (let round = 0; round < 100; round++) {
    clock.advance(60_000);
    items.splice(anywhere(), 1);
    items.splice(anywhere(), 0, objectOf(8_000));
    const { chunks, isRight } = await send(cache, items);
    const fresh = chunks.filter((chunk) => !last.includes(chunk)).length;
    t.true(isRight && fresh <= 8 && chunks.length < 2 * fewest, `${round}: ${fresh} of ${chunks.length}`);
    last = chunks;
  }
});

test("beyond the limit, the least recently used runs are dropped", async (t) => {
  const cache = new DeflatedItems(new ManualClock(), 1_500);
  const [a, b, c] = [objectOf(100), objectOf(100), objectOf(100)];
  const runOf = async (object: StoredObject) => (await send(cache, [object])).chunks[2];
  const [ofA, ofB] = [await runOf(a), await runOf(b), await runOf(a), await runOf(c)];
  t.is(ofA!.buffer.byteLength, ofA!.length, "a run retains no more than it counts");
  t.is(await runOf(a), ofA);
  t.not(await runOf(b), ofB);
});
