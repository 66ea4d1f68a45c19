import { EventEmitter, once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { type Log, ManualClock } from "@quorate/base";
import test, { type ExecutionContext } from "ava";
import { AuditWebhookBackend, type AuditWebhookSettings } from "../src/webhook-backend.ts";

async function setUp(t: ExecutionContext, more: Partial<AuditWebhookSettings> = {}) {
  t.timeout(5_000);
  const happened = new EventEmitter();
  const collector = { status: 200, events: [] as number[], held: [] as ServerResponse[] };
  const server = createServer(async (request, response) => {
    const { items } = (await json(request)) as { items: number[] };
    if (collector.status === 200) collector.events.push(...items);
    if (collector.status === 0) collector.held.push(response);
    else response.writeHead(collector.status).end();
    happened.emit("call");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close().closeAllConnections());
  const clock = new ManualClock();
  const lost = { value: 0 };
  const logged: string[] = [];
  const log: Log = (_level, message) => void happened.emit("log", logged.push(message));
  const settings = {
    endpoint: { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/` },
    mode: "batch",
    bufferEvents: 2,
    batchEvents: 1,
    batchWaitMs: 30_000,
    batchesPerSecond: 0,
    batchBurst: 1,
    initialBackoffMs: 10_000,
    ...more,
  } as const;
  const backend = new AuditWebhookBackend(settings, clock, log, lost);
  return { backend, collector, happened, clock, lost, logged };
}

test("batches that wait for a retry neither hold up others nor fill the buffer", async (t) => {
  const { backend, collector, happened, lost } = await setUp(t);
  collector.status = 503;
  for (let event = 0; event < 6; event++) {
    t.true(backend.write(String(event)));
    await once(happened, "log");
  }
  collector.status = 200;
  backend.write("6");
  await once(happened, "call");
  t.deepEqual(collector.events, [6]);
  await backend.close();
  t.deepEqual(collector.events.sort(), [0, 1, 2, 3, 4, 5, 6]);
  t.is(lost.value, 0);
});

test("a buffer that is smaller than a batch drops nothing while the batch fills", async (t) => {
  const { backend, collector } = await setUp(t, { batchEvents: 400 });
  for (const event of ["1", "2", "3"]) backend.write(event);
  await backend.close();
  t.deepEqual(collector.events, [1, 2, 3]);
});

test("a full buffer is reported once, and so are the events that the end cuts off", async (t) => {
  const { backend, collector, happened, clock, lost, logged } = await setUp(t);
  collector.status = 0;
  for (const event of ["1", "2", "3", "4"]) backend.write(event);
  while (collector.held.length < 2) await once(happened, "call");
  const closed = backend.close();
  clock.advance(5_000);
  await closed;
  t.deepEqual(logged, ["audit events are dropped: the buffer is full", "audit events are lost"]);
  t.is(lost.value, 4);
});

test("in blocking mode the end waits for the events of the last responses", async (t) => {
  const { backend, collector } = await setUp(t, { mode: "blocking" });
  void backend.write("1");
  await backend.close();
  t.deepEqual(collector.events, [1]);
});

test("in blocking mode an event does not overtake the previous stage of its request", async (t) => {
  const { backend, collector, happened } = await setUp(t, { mode: "blocking" });
  collector.status = 0;
  const started = Promise.resolve(backend.write("1"));
  await once(happened, "call");
  collector.status = 200;
  void backend.write("2", started);
  await backend.write("3");
  await backend.write("4");
  collector.held[0]!.end();
  await backend.close();
  t.deepEqual(collector.events, [3, 4, 2]);
});
