import { setImmediate as nextTurn } from "node:timers/promises";
import { MemoryOrderedStore, type PlainCommand, Store } from "@quorate/mvcc";
import test from "ava";
import type { LeaderCall } from "../src/leader/leader-calls.ts";
import { LeaseKeeper } from "../src/leader/lease-keeper.ts";
import { LeaseRenewals } from "../src/leader/lease-renewals.ts";
import { turnScheduler } from "../src/scheduler.ts";

/** The leader of term 1 with lease 1; time, barriers and commits are the test's. */
async function leading(ttlSeconds: number, isFast = true) {
  const store = await Store.open(new MemoryOrderedStore(), { clusterId: 1n, memberId: 1n });
  const clock = { now: 0 };
  const barrier = Promise.withResolvers<void>();
  const commits: (() => void)[] = [];
  const apply = (command: PlainCommand, term = 1): void => {
    const result = store.apply(command, { index: store.appliedIndex + 1, term });
    if (result.ok) keeper.applied(command, result.response);
  };
  const propose = (command: PlainCommand) =>
    new Promise<void>((resolve) => commits.push(() => resolve(apply(command))));
  const keeper: LeaseKeeper = new LeaseKeeper(store, {
    now: () => clock.now,
    extendMs: 1000,
    isFast,
    barrier: () => barrier.promise,
    revoke: (id) => propose({ op: "lease-revoke", id }),
    checkpoint: (leases) => propose({ op: "lease-checkpoint", leases }),
  });
  keeper.lead(1);
  apply({ op: "lease-grant", id: 1n, ttlSeconds });
  return { keeper, store, clock, barrier, commits, apply };
}

const soon = (answer: Promise<unknown>) => Promise.race([answer, nextTurn("waits")]);

test("a leader renews by itself only shortly after it asked a majority, and while it leads", async (t) => {
  const { keeper, clock } = await leading(10);
  t.is(keeper.renewAtOnce(1n), 0);
  clock.now = 249;
  keeper.confirmed(0);
  t.is(keeper.renewAtOnce(1n), 10);
  clock.now = 250;
  t.is(keeper.renewAtOnce(1n), 0);
  keeper.confirmed(250);
  keeper.follow();
  keeper.confirmed(250);
  t.is(keeper.renewAtOnce(1n), 0);
});

test("a known lease does not wait for what is to be applied, an unknown one does", async (t) => {
  const { keeper, barrier, apply } = await leading(10);
  const [known, unknown] = [keeper.renew([1n]), keeper.renew([2n, 3n])];
  keeper.confirmed(0);
  t.deepEqual(await soon(known), [10]);
  t.is(await soon(unknown), "waits");
  apply({ op: "lease-grant", id: 2n, ttlSeconds: 20 });
  barrier.resolve();
  t.deepEqual(await unknown, [20, 0]);
  t.like(keeper.counts, { renewed: 2, ttls: { count: 2, sumMs: 30_000 } });
});

test("without the gate a renewal waits for a barrier, and fails where the lead is lost", async (t) => {
  const { keeper, barrier } = await leading(10, false);
  keeper.confirmed(0);
  const renewal = keeper.renew([1n]);
  t.is(await soon(renewal), "waits");
  keeper.follow();
  barrier.resolve();
  await t.throwsAsync(renewal, { code: "NOT_LEADER" });
});

test("a checkpoint, also one on its way, is taken back before a renewal is answered", async (t) => {
  const { keeper, store, clock, barrier, commits } = await leading(400);
  clock.now = 300_000;
  keeper.tick();
  keeper.confirmed(clock.now);
  barrier.resolve();
  const renewal = keeper.renew([1n]);
  t.is(await soon(renewal), "waits");
  for (const commit of commits) commit();
  t.deepEqual(await renewal, [400]);
  t.is(store.leases.find(1n)!.remainingSeconds, 0);
  t.is(keeper.renewAtOnce(1n), 400);
});

test("a new leader honours grants and renewals that it applies after its election", async (t) => {
  const { keeper, clock, commits, apply } = await leading(400);
  keeper.follow();
  apply({ op: "lease-checkpoint", leases: [{ id: 1n, remainingSeconds: 1 }] });
  keeper.lead(2);
  clock.now = 5000;
  keeper.tick();
  t.is(commits.length, 0, "nothing is revoked meanwhile");
  apply({ op: "lease-checkpoint", leases: [{ id: 1n, remainingSeconds: 0 }] });
  apply({ op: "lease-grant", id: 2n, ttlSeconds: 10 });
  t.deepEqual([keeper.remainingSeconds(1n), keeper.remainingSeconds(2n)], [401, 11]);
});

test("renewals of a turn are one call, and one each for a leader that knows no more", async (t) => {
  for (const knowsMore of [true, false]) {
    let calls = 0;
    const renewals = new LeaseRenewals(turnScheduler, async (call) => {
      const { lease, more = [] } = call as LeaderCall & { op: "lease-renew" };
      calls++;
      return knowsMore ? [lease, ...more].map(Number) : Number(lease);
    });
    t.deepEqual(await Promise.all([5n, 6n, 7n].map((id) => renewals.add(id))), [5, 6, 7]);
    t.is(calls, knowsMore ? 1 : 3);
  }
});
