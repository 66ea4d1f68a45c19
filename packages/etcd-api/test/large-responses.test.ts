import { finishSteps } from "@quorate/base";
import { MemoryOrderedStore, type RequestOp, type ResponseOp, Store } from "@quorate/mvcc";
import test from "ava";
import { messageCodec } from "../src/codec/message-codec.ts";
import { toJson } from "../src/http/json-message.ts";
import { writeJsonPieces } from "../src/http/json-pieces.ts";
import { encodeKvResponse } from "../src/kv/kv-encoding.ts";
import { WriteEncoding } from "../src/kv/write-encoding.ts";
import type { MessageParts } from "../src/rpc/message-parts.ts";
import type { RpcCall } from "../src/rpc/rpc-call.ts";
import { b, openSurface } from "./surface.ts";

const KEYS = 3000;
const PREFIX = { key: b("k"), rangeEnd: b("l") };
const TXN_RESPONSE = "etcdserverpb.TxnResponse";
const txnOf = (...success: RequestOp[]) =>
  ({ op: "txn", request: { compare: [], success, failure: [] } }) as const;
const FILL = txnOf(
  ...Array.from({ length: KEYS }, (_, at): RequestOp => {
    return { op: "put", request: { key: b(`k${at}`), value: Buffer.alloc(at === 7 ? 300_000 : 100, at) } };
  }),
);
const LARGE = txnOf(
  { op: "range", request: { ...PREFIX, limit: 2 } },
  txnOf({ op: "range", request: { ...PREFIX, limit: 2000, sortOrder: "descend" } }, txnOf()),
  { op: "delete-range", request: { ...PREFIX, prevKv: true } },
  { op: "range", request: PREFIX },
);

async function filled(): Promise<Store> {
  const store = await Store.open(new MemoryOrderedStore(), { clusterId: 1n, memberId: 2n });
  store.apply(FILL, { index: 1, term: 1 });
  return store;
}

async function encodeLarge(signal: AbortSignal): Promise<MessageParts> {
  const store = await filled();
  let result = store.begin(LARGE, { index: 2, term: 1 }, true);
  while (!result) result = store.resume();
  if (!result.ok) throw result.error;
  const encoding = new WriteEncoding({ signal } as RpcCall);
  return encoding.encode(
    finishSteps(result.deferred!.read(encoding.takeKvs)) as ResponseOp,
  ) as Promise<MessageParts>;
}

test("a large txn response in parts, and its JSON in pieces, are those of the whole", async (t) => {
  const whole = (await filled()).apply(LARGE, { index: 2, term: 1 });
  const { decode } = messageCodec(TXN_RESPONSE);
  const wanted =
    whole.ok && JSON.stringify(toJson(TXN_RESPONSE, decode(encodeKvResponse(whole.response as ResponseOp))));
  const { parts } = await encodeLarge(new AbortController().signal);
  t.true(JSON.stringify(toJson(TXN_RESPONSE, decode(Buffer.concat(parts)))) === wanted);
  const pieces: string[] = [];
  finishSteps(writeJsonPieces(TXN_RESPONSE, parts, (text) => pieces.push(text)));
  t.true(pieces.join("") === wanted);
  t.is(
    pieces.filter(({ length }) => length > 200_000).length,
    2,
    "the large value, in the range and the delete",
  );
});

test("reading a large response ends when its client has gone", async (t) => {
  await t.throwsAsync(encodeLarge(AbortSignal.abort()), { message: /cancel/ });
});

test("a watch gets a large revision as one message, or as fragments where it allows them", async (t) => {
  const { client, backend } = await openSurface(t, { maxRequestBytes: 50_000 });
  await backend.propose(FILL);
  const watches = [];
  for (const fragment of [false, true]) {
    const watch = client.open("Watch/Watch");
    watch.send({ create_request: { key: b("k"), range_end: b("l"), prev_kv: true, fragment } });
    t.true((await watch.next()).created);
    watches.push(watch);
  }
  await client.call("KV/DeleteRange", { key: b("k"), range_end: b("l") });
  const whole = await watches[0]!.next();
  t.like(whole, { fragment: false, events: { length: KEYS } });
  const fragments = [await watches[1]!.next()];
  while (fragments.at(-1)!.fragment) fragments.push(await watches[1]!.next());
  t.true(fragments.length > 1);
  t.true(
    JSON.stringify(fragments.flatMap(({ events }) => events).map(({ prev_kv }) => String(prev_kv!.key))) ===
      JSON.stringify(whole.events.map(({ kv }) => String(kv!.key))),
  );
});

test("a range that has nothing to send yet ends when its client has gone", async (t) => {
  const { client, backend } = await openSurface(t);
  const request = { key: b("k"), range_end: b("l"), count_only: true };
  let [isReading, isOver] = [false, false];
  t.teardown(() => {
    isOver = true;
  });
  const until = async (holds: () => boolean) => {
    while (!holds()) await new Promise(setImmediate);
  };
  backend.store().reads.range = function* () {
    try {
      for (isReading = true; !isOver; ) yield;
      throw new Error("the test is over");
    } finally {
      isReading = false;
    }
  };
  const giveUp = new AbortController();
  const range = client.call("KV/Range", request, { signal: giveUp.signal });
  await until(() => isReading);
  giveUp.abort();
  await t.throwsAsync(range, { message: /CANCELLED/ });
  await until(() => !isReading);
  const stream = client.open("KV/RangeStream");
  stream.send(request);
  await until(() => isReading);
  stream.cancel();
  await until(() => !isReading);
});
