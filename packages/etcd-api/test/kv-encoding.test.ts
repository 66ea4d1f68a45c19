import { ProtoWriter, readKeyValueFields, writeKeyValueFields } from "@quorate/base";
import { type Command, MemoryOrderedStore, type ResponseOp, Store } from "@quorate/mvcc";
import test from "ava";
import fc from "fast-check";
import protobuf from "protobufjs/minimal.js";
import { messageCodec } from "../src/codec/message-codec.ts";
import { encodeKvResponse } from "../src/kv/kv-encoding.ts";
import { headerMessage } from "../src/kv/kv-messages.ts";
import { encodeRange } from "../src/kv/range-encoding.ts";
import { MessageParts } from "../src/rpc/message-parts.ts";
import { encodeBatch, joined, watchBytes } from "../src/watch/watch-encoding.ts";
import { eventMessage, rangeMessage, txnMessage } from "./answer-messages.ts";

const RUNS = { numRuns: 200, seed: 1 };
const bytes = fc.uint8Array({ maxLength: 300 });
const number = fc.oneof(fc.nat(200), fc.maxSafeNat());
const kv = fc.record({
  key: bytes,
  value: bytes,
  createRevision: number,
  modRevision: number,
  version: number,
  lease: fc.oneof(fc.constant(0n), fc.bigInt(1n, 2n ** 64n - 1n)),
});
const id = fc.bigInt(0n, 2n ** 64n - 1n);
const header = fc.record({ clusterId: id, memberId: id, revision: number, raftTerm: number });
const kvs = fc.array(kv, { maxLength: 5 });
const prevKv = fc.option(kv, { nil: undefined });

test("numbers, ids and lengths are written as another implementation writes them", (t) => {
  const length = fc.constantFrom(0, 1, 125, 126, 127, 128, 16_381, 16_382, 16_384, 2 ** 21 - 4, 2 ** 21);
  const ours = new ProtoWriter();
  fc.assert(
    fc.property(fc.oneof(fc.integer(), fc.maxSafeInteger()), id, length, (whole, one, size) => {
      const content = Buffer.alloc(size, "abc");
      ours.number(whole);
      const start = ours.begin(0x0a);
      ours.bytes(content);
      ours.end(start);
      ours.id(one);
      const theirs = protobuf.Writer.create().int64(whole).uint32(0x0a).fork().bytes(content).ldelim();
      t.true(ours.take().equals(theirs.uint64(String(one)).finish()));
    }),
    RUNS,
  );
});

test("responses have the same bytes as by the table", (t) => {
  const plain: fc.Arbitrary<ResponseOp> = fc.oneof(
    fc.record({
      op: fc.constant("range"),
      response: fc.record({ header, kvs, more: fc.boolean(), count: number }),
    }),
    fc.record({ op: fc.constant("put"), response: fc.record({ header, prevKv }) }),
    fc.record({
      op: fc.constant("delete-range"),
      response: fc.record({ header, deleted: number, prevKvs: kvs }),
    }),
  );
  const txnOf = (op: fc.Arbitrary<ResponseOp>) =>
    fc.record({
      op: fc.constant("txn"),
      response: fc.record({ header, succeeded: fc.boolean(), responses: fc.array(op, { maxLength: 3 }) }),
    });
  fc.assert(
    fc.property(txnOf(fc.oneof(plain, txnOf(plain))), (answer) => {
      const message = txnMessage(answer.response, headerMessage(answer.response.header));
      t.true(encodeKvResponse(answer).equals(messageCodec("etcdserverpb.TxnResponse").encode(message)));
    }),
    RUNS,
  );
});

test("events have the same bytes as by the table", (t) => {
  const change = fc.record({ type: fc.constantFrom("put", "delete"), kv, prevKv });
  fc.assert(
    fc.property(header, fc.integer(), fc.array(change), fc.boolean(), (head, watch_id, changes, fragment) => {
      const ours = watchBytes(head, watch_id, [encodeBatch({ revision: 1, changes }).events], fragment);
      const message = { header: headerMessage(head), watch_id, fragment, events: changes.map(eventMessage) };
      t.true(Buffer.concat(ours.parts).equals(messageCodec("etcdserverpb.WatchResponse").encode(message)));
    }),
    RUNS,
  );
});

test("the parts of a large range are its whole answer, values larger than a part included", async (t) => {
  const store = await Store.open(new MemoryOrderedStore(), { clusterId: 1n, memberId: 2n });
  for (const [at, size] of [300_000, 10, 100_000, 100_000, 100_000, 1_200_000, 10, 10].entries()) {
    const request = { key: Buffer.from(`k${at}`), value: Buffer.alloc(size, at) };
    store.apply({ op: "put", request }, { index: at + 1, term: 1 });
  }
  const request = { key: Buffer.from("k"), rangeEnd: Buffer.from("l"), limit: 7 };
  const encoded = encodeRange(store, request);
  const message = rangeMessage(store.range(request), headerMessage(store.header()));
  const wanted = messageCodec("etcdserverpb.RangeResponse").encode(message);
  t.true(encoded instanceof MessageParts && Buffer.concat(encoded.parts).equals(wanted));
});

test("the fields of a key are read as they were written", (t) => {
  fc.assert(
    fc.property(kv, (one) => {
      const { view } = writeKeyValueFields(new ProtoWriter(), one);
      const among = Buffer.concat([Buffer.of(0xff), view, Buffer.of(0xff)]);
      const wanted = { ...one, key: Buffer.from(one.key), value: Buffer.from(one.value) };
      t.deepEqual(readKeyValueFields(among, 1, among.length - 1), wanted);
    }),
    RUNS,
  );
});

test("watches that send different batches together get their own events", (t) => {
  const head = { clusterId: 1n, memberId: 2n, revision: 3, raftTerm: 4 };
  const [a, b, c, d] = [..."abcd"].map((text) => Buffer.from(text)) as [Buffer, Buffer, Buffer, Buffer];
  const sent = [[a, b, c], [a, b, c], [a, d, c], [a, d], [a]].map((events) =>
    watchBytes(head, 1, [joined(events)]),
  );
  t.deepEqual(
    sent.map(({ parts }) => String(parts[1])),
    ["abc", "abc", "adc", "ad", "a"],
  );
});

test("a range is the same from the cache, from the disk, and from a cache that is too small", async (t) => {
  const open = (cacheBytes: number) =>
    Store.open(new MemoryOrderedStore(), { clusterId: 1n, memberId: 2n, cacheBytes });
  const stores = await Promise.all([0, 2 ** 18, 2 ** 24].map(open));
  for (let index = 1; index <= 600; index++) {
    const key = Buffer.from(`k${(index * 7) % 250}`);
    const value = Buffer.alloc(index % 50 === 0 ? 40_000 : (index % 5) * 900, index);
    const command: Command =
      index % 9 === 0 ? { op: "delete-range", request: { key } } : { op: "put", request: { key, value } };
    for (const store of stores) store.apply(command, { index, term: 1 });
  }
  const ways = [{}, { revision: 300 }, { keysOnly: true }, { limit: 9, sortTarget: "mod" }] as const;
  for (const way of ways) {
    const request = { key: Buffer.from("k"), rangeEnd: Buffer.from("l"), ...way };
    const wanted = encodeKvResponse({ op: "range", response: stores[0]!.range(request) });
    for (const store of stores) {
      const encoded = encodeRange(store, request);
      t.true(wanted.equals(encoded instanceof MessageParts ? Buffer.concat(encoded.parts) : encoded));
    }
  }
});
