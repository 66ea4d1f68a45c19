import { deepStrictEqual } from "node:assert";
import { finishSteps } from "@quorate/base";
import test from "ava";
import { messageCodec } from "../src/codec/message-codec.ts";
import type * as pb from "../src/generated/etcd-types.ts";
import { RangeStream } from "../src/kv/range-stream.ts";
import { localBackend } from "./local-backend.ts";
import { b, openSurface, type Refusal, type SurfaceClient } from "./surface.ts";

type Asked = Partial<pb.RangeRequest> & { readonly key: Buffer };

/** Every piece of a streamed range. */
async function piecesOf(client: SurfaceClient, asked: Asked): Promise<pb.RangeResponse[]> {
  const call = client.open("KV/RangeStream");
  call.send(asked);
  call.end();
  const pieces: pb.RangeResponse[] = [];
  for (;;) {
    try {
      pieces.push((await call.next()).range_response!);
    } catch (error) {
      if ((error as Refusal).code === 0) return pieces;
      throw error;
    }
  }
}

/** One answer out of many pieces, as a client puts them together. */
function whole(pieces: readonly pb.RangeResponse[]): pb.RangeResponse {
  return { ...pieces.at(-1)!, kvs: pieces.flatMap((piece) => piece.kvs) };
}

async function fill(client: SurfaceClient, keys: number, valueBytes: number): Promise<void> {
  const value = Buffer.alloc(valueBytes, "v");
  for (let at = 0; at < keys; at++) {
    await client.call("KV/Put", { key: b(`k${String(at).padStart(4, "0")}`), value });
  }
}

test("the pieces of a range make up the response that Range gives", async (t) => {
  const { client } = await openSurface(t);
  await fill(client, 250, 4000);
  await client.call("KV/Put", { key: b("k0000"), value: Buffer.alloc(4000) });
  const all = { key: b("k"), range_end: b("l") };
  const asked: Asked[] = [
    all,
    { ...all, limit: 120 },
    ...[65, 66, 67, 250].map((limit) => ({ ...all, limit })),
    { ...all, sort_target: 3 },
    { ...all, revision: 180 },
    { ...all, keys_only: true },
    { ...all, count_only: true },
    { ...all, sort_order: 2, limit: 3 },
    { ...all, min_mod_revision: 100 },
    { key: b("k0007") },
    { key: b("nothing") },
  ];
  for (const request of asked) {
    const pieces = await piecesOf(client, request);
    // AVA compares buffers byte by byte, which takes seconds for these megabytes.
    deepStrictEqual(whole(pieces), await client.call("KV/Range", request));
    t.true(pieces.slice(0, -1).every((piece) => !piece.header && !piece.more && piece.count === 0));
  }
  t.true((await piecesOf(client, all)).length > 2, "a megabyte comes in pieces");
});

test("pieces stay small where values grow, and show one revision whatever is written", async (t) => {
  const { kv } = await localBackend();
  for (let at = 100; at < 305; at++)
    await kv.put({ key: b(`k${at}`), value: Buffer.alloc(at < 300 ? 1 : 300_000) });
  const { revision } = kv.store;
  const stream = new RangeStream({ key: b("k"), rangeEnd: b("l") });
  const pieces: pb.RangeResponse[] = [];
  while (!stream.isDone) {
    pieces.push(
      messageCodec("etcdserverpb.RangeStreamResponse").decode(
        Buffer.concat(finishSteps(stream.next(kv.store)).parts),
      ).range_response!,
    );
    await kv.deleteRange({ key: b("k"), rangeEnd: b("l") });
  }
  t.deepEqual(
    pieces.map(({ kvs }) => kvs.length),
    [201, 1, 1, 1, 1],
  );
  t.like(pieces.at(-1), { header: { revision }, count: 205, more: false });
});

test("a streamed range of a revision that is gone or to come is rejected", async (t) => {
  const { client } = await openSurface(t);
  await fill(client, 5, 1);
  await client.call("KV/Compact", { revision: 4 });
  const texts = { 2: "required revision has been compacted", 99: "required revision is a future revision" };
  for (const [revision, text] of Object.entries(texts)) {
    const asked = piecesOf(client, { key: b("k"), range_end: b("l"), revision: Number(revision) });
    const refusal: Refusal = await asked.then(
      () => ({ code: 0, text: "not refused" }),
      (error) => error,
    );
    t.deepEqual(refusal, { code: 11, text: `etcdserver: mvcc: ${text}` });
  }
});

test("a shutdown ends watches, and lets a streamed range and a snapshot finish", async (t) => {
  const backend = await localBackend();
  const { client, api } = await openSurface(t, { backend });
  await fill(client, 3, 300_000);
  const watch = client.open("Watch/Watch");
  watch.send({ create_request: { key: b("k") } });
  await watch.next();
  const [reading, saving, closing] = [1, 2, 3].map(() => Promise.withResolvers<void>());
  const { snapshot } = backend;
  backend.kv.barrier = () => {
    reading!.resolve();
    return closing!.promise.then(() => 0);
  };
  backend.snapshot = () => {
    saving!.resolve();
    return closing!.promise.then(() => snapshot());
  };
  const pieces = piecesOf(client, { key: b("k"), range_end: b("l") });
  const saved = client.open("Maintenance/Snapshot");
  saved.send({});
  saved.end();
  await Promise.all([reading!.promise, saving!.promise]);
  const closed = api.close(60_000);
  closing!.resolve();
  t.is(whole(await pieces).kvs.length, 3);
  while ((await saved.next()).remaining_bytes > 0);
  t.like(await watch.next().catch((refusal: Refusal) => refusal), { code: 14 });
  await closed;
});
