import { ManualClock } from "@quorate/base";
import { type CallOptions, type Kv, LocalKv, type WatchSink } from "@quorate/mvcc";
import test, { type ExecutionContext } from "ava";
import { StoreElection } from "../src/member/store-election.ts";

const KEY = "/registry/quorate/controllers-leader";
const TURNS = 30;

/** Lets all that needs no time happen. */
async function settle(): Promise<void> {
  for (let i = 0; i < TURNS; i++) await new Promise((resolve) => setImmediate(resolve));
}

async function open(t: ExecutionContext) {
  const clock = new ManualClock();
  const kv = await LocalKv.open({ clock });
  t.teardown(() => kv.close());
  const candidate = (identity: string, through: Kv = kv) => {
    const election = new StoreElection({ kv: through, clock, log: () => {}, key: KEY, identity });
    t.teardown(() => election.stop());
    election.start();
    return election;
  };
  const pass = async (ms: number, stepMs = 500) => {
    for (let passed = 0; passed < ms; passed += stepMs) {
      clock.advance(stepMs);
      await settle();
    }
  };
  return { clock, kv, candidate, pass };
}

/** A way to the store that can be closed: calls fail from then on. */
function breakable(kv: Kv): { readonly kv: Kv; isBroken: boolean } {
  const state = { kv, isBroken: false };
  const handler: ProxyHandler<Kv> = {
    get(target, name) {
      const value = Reflect.get(target, name, target) as unknown;
      if (typeof value !== "function") return value;
      return (...args: unknown[]) =>
        state.isBroken ? Promise.reject(new Error("cut off")) : Reflect.apply(value, target, args);
    },
  };
  return Object.assign(state, { kv: new Proxy(kv, handler) });
}

test("of several, one leads, and goes on while it renews", async (t) => {
  const { candidate, pass } = await open(t);
  const all = ["a", "b", "c"].map((name) => candidate(name));
  await settle();
  const leading = () => all.filter((one) => one.isLeader);
  t.is(leading().length, 1);
  const [leader] = leading();
  await pass(60_000);
  t.deepEqual(leading(), [leader]);
});

test("who stops gives up the lead, and another takes it at once", async (t) => {
  const { candidate, pass } = await open(t);
  const first = candidate("a");
  await settle();
  const second = candidate("b");
  await settle();
  t.deepEqual([first.isLeader, second.isLeader], [true, false]);
  let heard = 0;
  second.onChange(() => heard++);
  await first.stop();
  await settle();
  await pass(1, 1);
  t.deepEqual([first.isLeader, second.isLeader, heard], [false, true, 1]);
});

test("who is cut off stops to lead before another can begin, and takes part again later", async (t) => {
  const { kv, candidate, pass } = await open(t);
  const way = breakable(kv);
  const first = candidate("a", way.kv);
  await settle();
  const second = candidate("b");
  await settle();
  way.isBroken = true;
  for (let passed = 0; passed < 20_000; passed += 250) {
    await pass(250, 250);
    t.false(first.isLeader && second.isLeader, `both lead after ${passed} ms`);
  }
  t.deepEqual([first.isLeader, second.isLeader], [false, true]);
  way.isBroken = false;
  await pass(5_000);
  await second.stop();
  await pass(5_000);
  t.true(first.isLeader);
});

test("a lease that was taken away ends the lead", async (t) => {
  const { kv, candidate, pass } = await open(t);
  const only = candidate("a");
  await settle();
  const [pair] = (await kv.range({ key: Buffer.from(KEY) })).kvs;
  const changes: boolean[] = [];
  only.onChange(() => changes.push(only.isLeader));
  await kv.leaseRevoke(pair!.lease);
  await pass(10_000);
  t.deepEqual(changes, [false, true]);
});

for (const isWatching of [true, false]) {
  test(`who loses its key stops to lead ${isWatching ? "at once" : "at its next renewal"}`, async (t) => {
    const { kv, candidate, pass } = await open(t);
    if (!isWatching) {
      const watch = kv.watch.bind(kv);
      kv.watch = (request, sink) => watch(request, { ...sink, batch: () => {} });
    }
    const first = candidate("a");
    await settle();
    const { id: lease } = await kv.leaseGrant({ id: 0n, ttlSeconds: 600 });
    await kv.deleteRange({ key: Buffer.from(KEY) });
    await kv.put({ key: Buffer.from(KEY), value: Buffer.from("b"), lease });
    await (isWatching ? settle() : pass(3_500));
    t.false(first.isLeader);
  });
}

test("a key that was deleted, or written without a lease, is taken again", async (t) => {
  const { kv, candidate, pass } = await open(t);
  const only = candidate("a");
  await settle();
  const key = Buffer.from(KEY);
  for (const change of [() => kv.deleteRange({ key }), () => kv.put({ key, value: Buffer.from("x") })]) {
    await change();
    await settle();
    await pass(1, 1);
    t.true(only.isLeader);
    t.is(Buffer.from((await kv.range({ key })).kvs[0]?.value ?? []).toString(), "a");
  }
});

test("a leader only reads, so that it outlasts a full store and adds no revision", async (t) => {
  const { kv, candidate, pass } = await open(t);
  const only = candidate("a");
  await settle();
  kv.txn = () => Promise.reject(new Error("no space"));
  const { revision } = kv.store;
  await pass(20_000);
  t.deepEqual([only.isLeader, kv.store.revision], [true, revision]);
});

test("resigning does not wait long for a store that is gone", async (t) => {
  const { kv, candidate } = await open(t);
  const only = candidate("a");
  await settle();
  let timeoutMs: number | undefined;
  kv.leaseRevoke = (_, options?: CallOptions) => {
    timeoutMs = options?.timeoutMs;
    return Promise.reject(new Error("no response"));
  };
  await only.stop();
  t.is(timeoutMs, 1_000);
});

test("one watch outlasts the renewals, and one that failed is started again", async (t) => {
  const { kv, candidate, pass } = await open(t);
  const sinks: WatchSink[] = [];
  const watch = kv.watch.bind(kv);
  kv.watch = (request, sink) => {
    sinks.push(sink);
    return watch(request, sink);
  };
  candidate("a");
  await pass(11_000);
  t.is(sinks.length, 1);
  sinks[0]!.closed(new Error("cut off"));
  await pass(3_500);
  t.is(sinks.length, 2);
});
