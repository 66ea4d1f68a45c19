import { once } from "node:events";
import { setImmediate as nextTurn } from "node:timers/promises";
import { CodedError, ManualClock, SystemClock, seededRandom } from "@quorate/base";
import { builtinSchema } from "@quorate/kinds";
import { LocalKv } from "@quorate/mvcc";
import { openObjectStores } from "@quorate/registry";
import test, { type ExecutionContext } from "ava";
import { ApiClient, responseOf } from "./support/api-client.ts";
import { CONFIG_MAPS } from "./support/objects.ts";
import { startTestServer } from "./support/test-server.ts";

const LEASES = "/apis/coordination.k8s.io/v1/leases";

/** A store whose barriers fail while `isCutOff`, as those of a member without a leader do. */
async function openStore(t: ExecutionContext) {
  const kv = await LocalKv.open({ clock: new SystemClock() });
  t.teardown(() => kv.close());
  const store = { kv, isCutOff: false };
  const barrier = kv.barrier.bind(kv);
  Object.assign(kv, {
    findLatestRevision: () => undefined,
    barrier: () => (store.isCutOff ? Promise.reject(new CodedError("NO_LEADER", "cut off")) : barrier()),
  });
  return store;
}

/** A server that keeps Leases in a store of their own. */
async function start(t: ExecutionContext) {
  const [clock, schema] = [new ManualClock(Date.now()), builtinSchema()];
  const [main, leases] = [await openStore(t), await openStore(t)];
  const overrides = [{ kv: leases.kv, keyPrefixes: ["/registry/leases/"] }];
  const stores = openObjectStores({ kv: main.kv, overrides, schema, clock, random: seededRandom(1) });
  const started = await startTestServer({ clock, schema, stores });
  const connect = () => {
    const client = new ApiClient(started.server.url, started.ca, started.admin);
    t.teardown(() => client.close());
    return client;
  };
  t.teardown(async () => {
    const ticking = setInterval(() => clock.advance(100), 1);
    await started.close().finally(() => clearInterval(ticking));
  });
  const pass = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      clock.advance(1_000);
      for (let turn = 0; turn < 5; turn++) await nextTurn();
    }
  };
  return { main, leases, connect, pass };
}

async function watch(client: ApiClient, path: string) {
  const stream = client.open("GET", `${path}?watch=1&resourceVersion=0`);
  const ended = responseOf(stream);
  const [headers] = await once(stream, "response");
  const isOpen = async () => {
    // Its response follows whatever the server has sent on this connection.
    await client.get("/livez");
    return !stream.closed;
  };
  return { status: headers[":status"], ended, isOpen };
}

test("a member that is cut off ends its watches after 30 s, and sends their clients away", async (t) => {
  const { main, connect, pass } = await start(t);
  const client = connect();
  const first = await watch(client, CONFIG_MAPS);
  const withoutWatches = connect();
  await withoutWatches.get("/livez");
  for (const _outage of [1, 2]) {
    main.isCutOff = true;
    await pass(25);
    main.isCutOff = false;
    await pass(10);
  }
  t.true(await first.isOpen(), "short outages don't add up");

  main.isCutOff = true;
  await pass(41);
  t.like(await first.ended, { status: 200, text: "" }, "without an ERROR event, so clients don't relist");
  const goaway = once(client.session, "goaway");
  const rejected = await (await watch(client, CONFIG_MAPS)).ended;
  t.like(rejected.json, { code: 429, reason: "TooManyRequests" });
  t.is(rejected.headers["retry-after"], "1", "its next connection may reach another member");
  await goaway;
  const told = once(withoutWatches.session, "goaway");
  t.is((await withoutWatches.get(CONFIG_MAPS)).status, 503);
  await told;

  const returned = connect();
  await returned.get("/livez");
  await pass(20);
  const again = await (await watch(returned, CONFIG_MAPS)).ended;
  t.true(Number(again.headers["retry-after"]) > 10);
  t.is((await returned.get(`${CONFIG_MAPS}?resourceVersion=0`)).status, 200, "a new connection stays");

  main.isCutOff = false;
  await pass(6);
  t.is((await watch(returned, CONFIG_MAPS)).status, 200);
});

test("a store of --etcd-servers-overrides that is cut off affects only its own resources", async (t) => {
  const { leases, connect, pass } = await start(t);
  const client = connect();
  const [ofMaps, ofLeases] = [await watch(client, CONFIG_MAPS), await watch(client, LEASES)];
  leases.isCutOff = true;
  await pass(41);
  t.is((await ofLeases.ended).status, 200);
  t.is((await watch(client, LEASES)).status, 429);
  t.true(await ofMaps.isOpen());
  t.is((await watch(client, CONFIG_MAPS)).status, 200);
  const warningOf = async (path: string) =>
    (await client.get(`${path}?resourceVersion=0`)).headers["warning"];
  t.regex(String(await warningOf(LEASES)), /cache of leases may be 4\d s old/);
  t.is(await warningOf(CONFIG_MAPS), undefined);
});
