import { SystemClock } from "@quorate/base";
import test, { type ExecutionContext } from "ava";
import type { AccessCheck } from "../src/auth/access-check.ts";
import { messageCodec } from "../src/codec/message-codec.ts";
import { ServiceTimes } from "../src/monitoring/service-times.ts";
import { MessageParts } from "../src/rpc/message-parts.ts";
import { MessageQueue } from "../src/rpc/message-queue.ts";
import type { RpcCall } from "../src/rpc/rpc-call.ts";
import { FanOutPace } from "../src/watch/fan-out-pace.ts";
import { WatchStream } from "../src/watch/watch-stream.ts";
import { localBackend } from "./local-backend.ts";
import { b } from "./surface.ts";

const VALUE = Buffer.alloc(100_000);
/** So many values fit one message. */
const VALUES_IN_MESSAGE = 5;
const CREATE = messageCodec("etcdserverpb.WatchCreateRequest");
const RESPONSE = messageCodec("etcdserverpb.WatchResponse");

const from = (first: number, length: number) => Array.from({ length }, (_, at) => first + at);

/** A stream whose client takes one message of events with each `read`. */
async function slowClient(t: ExecutionContext) {
  const backend = await localBackend();
  const sent = new Map<string, number[]>();
  let drained = Promise.withResolvers<void>();
  const send = (message: unknown): boolean => {
    if (!(message instanceof MessageParts)) return true;
    for (const { kv } of RESPONSE.decode(Buffer.concat(message.parts)).events) {
      const key = String(kv!.key);
      sent.set(key, [...(sent.get(key) ?? []), kv!.mod_revision]);
    }
    return false;
  };
  const stream = new WatchStream(
    backend,
    { authorizeStream: () => () => {} } as unknown as AccessCheck,
    { requests: new MessageQueue(() => {}), send, drained: () => drained.promise },
    {} as RpcCall,
    { fragmentBytes: 2 ** 20, times: new ServiceTimes(), pace: new FanOutPace(new SystemClock()) },
  );
  t.teardown(() => stream.close());
  const settle = async () => {
    do await new Promise(setImmediate);
    while (backend.store().watches.hasBacklog);
  };
  return {
    stream,
    revisions: (key: string) => sent.get(key) ?? [],
    async put(key: string, count: number) {
      for (let at = 0; at < count; at++) await backend.kv.put({ key: b(key), value: VALUE });
    },
    watch(key: string, start_revision = 0) {
      stream.create(CREATE.decode(CREATE.encode({ key: b(key), start_revision })));
      return settle();
    },
    read() {
      drained.resolve();
      drained = Promise.withResolvers<void>();
      return settle();
    },
  };
}

test("the events that wait for a slow client become messages only as it reads", async (t) => {
  const client = await slowClient(t);
  await client.watch("a");
  await client.put("a", 41);
  for (let count = 1; count <= 41; count += VALUES_IN_MESSAGE) {
    t.deepEqual(client.revisions("a"), from(2, count));
    await client.read();
  }
});

test("the history is read only a little ahead of a slow client", async (t) => {
  const client = await slowClient(t);
  await client.put("a", 70);
  await client.watch("a", 2);
  for (let reads = 0; reads < 30; reads++) {
    const loaded = client.revisions("a").length + client.stream.pendingEvents;
    t.true(loaded <= (reads + 3) * VALUES_IN_MESSAGE, `${loaded} events are loaded after ${reads} reads`);
    await client.read();
  }
  t.deepEqual(client.revisions("a"), from(2, 70));
});

test("a watch catches up from the history while another one keeps the stream busy", async (t) => {
  const client = await slowClient(t);
  await client.put("old", 40);
  await client.watch("busy");
  await client.put("busy", 1);
  await client.watch("old", 2);
  for (let reads = 0; reads < 30; reads++) {
    await client.put("busy", 2);
    await client.read();
  }
  t.deepEqual(client.revisions("old"), from(2, 40));
  t.deepEqual(client.revisions("busy"), from(42, 61));
});
