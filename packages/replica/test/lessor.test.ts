import { setImmediate as nextTurn } from "node:timers/promises";
import { MemoryOrderedStore, type PlainCommand, Store } from "@quorate/mvcc";
import test from "ava";
import type { LeaderCall } from "../src/leader/leader-calls.ts";
import { LeaseRenewals } from "../src/leader/lease-renewals.ts";
import { Lessor } from "../src/leader/lessor.ts";
import { turnScheduler } from "../src/scheduler.ts";

/** The leader of term 1 with lease 1; time, barriers and commits are the test's. */
async function leading(ttlSeconds: number, isFast = true, heartbeatMs = Number.POSITIVE_INFINITY) {
  const store = await Store.open(new MemoryOrderedStore(), { clusterId: 1n, memberId: 1n });
  const clock = { now: 0, hasBacklog: false };
  const barrier = Promise.withResolvers<void>();
  const commits: (() => void)[] = [];
  const apply = (command: PlainCommand, term = 1): void => {
    const result = store.apply(command, { index: store.appliedIndex + 1, term });
    if (result.ok) keeper.applied(command, result.response);
  };
  const propose = (command: PlainCommand) =>
    new Promise<void>((resolve) => commits.push(() => resolve(apply(command))));
  const keeper: Lessor = new Lessor(store, {
    now: () => clock.now,
    heartbeatMs,
    hasBacklog: () => clock.hasBacklog,
    extendMs: 1000,
    isFast,
    barrier: () => barrier.promise,
    revoke: (id) => propose({ op: "lease-revoke", id }),
    checkpoint: (leases) => propose({ op: "lease-checkpoint", leases }),
  });
  keeper.lead(1);
  apply({ op: "lease-grant", id: 1n, ttlSeconds });
  /** Ticks every 100 ms. */
  const run = (ms: number, each = () => {}): void => {
    for (const end = clock.now + ms; clock.now < end; each()) {
      clock.now += 100;
      keeper.tick();
    }
  };
  return { run, keeper, store, clock, barrier, commits, apply };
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

test("a stall of the leader costs no lease, whether the tick or the renewal comes first", async (t) => {
  for (const ticksFirst of [true, false]) {
    const { keeper, clock, commits, run } = await leading(2, true, 100);
    run(1000);
    clock.now += 60_000;
    if (ticksFirst) run(500);
    keeper.confirmed(clock.now);
    t.is(keeper.renewAtOnce(1n), 2);
    run(1900);
    t.is(commits.length, 0);
    run(600);
    t.is(commits.length, 1, "it ends on time once nobody renews it");
  }
});

test("no lease ends while its renewal waits, and a renewal that is late saves none", async (t) => {
  const { keeper, barrier, commits, run, apply } = await leading(4, false, 100);
  apply({ op: "lease-grant", id: 2n, ttlSeconds: 2 });
  run(3000);
  const renewal = keeper.renew([1n, 2n]);
  run(5000);
  t.is(commits.length, 1);
  barrier.resolve();
  t.deepEqual(await renewal, [4, 0]);
});

test("leases do not age while renewals wait for one long entry to be applied", async (t) => {
  const { keeper, clock, commits, run } = await leading(2, true, 100);
  clock.hasBacklog = true;
  run(1000);
  t.is(keeper.remainingSeconds(1n), 1);
  void keeper.renew([9n]);
  run(10_000);
  t.is(commits.length, 0);
  clock.hasBacklog = false;
  run(1500);
  t.is(commits.length, 1);
});

test("a lease waits 5 s for a follower that stands still, not for one that is down", async (t) => {
  const renewedThroughFollower = async () => {
    const leader = await leading(2, true, 100);
    leader.keeper.confirmed(0);
    await leader.keeper.renew([1n], 7n);
    return leader;
  };
  const back = await renewedThroughFollower();
  back.run(6000);
  back.keeper.followers.heard(7n);
  back.run(500, () => back.keeper.followers.heard(7n));
  back.keeper.confirmed(back.clock.now);
  t.deepEqual(await back.keeper.renew([1n], 7n), [2]);
  t.is(back.commits.length, 0);

  const silent = await renewedThroughFollower();
  silent.run(7500);
  t.is(silent.commits.length, 1);

  const down = await renewedThroughFollower();
  down.keeper.followers.lost(7n);
  down.run(2500);
  t.is(down.commits.length, 1);

  const late = await renewedThroughFollower();
  late.run(2500, () => late.keeper.followers.heard(7n));
  t.is(late.commits.length, 1);
  late.run(500);
  late.keeper.confirmed(late.clock.now);
  t.is(late.keeper.renewAtOnce(1n), 0, "a later silence does not bring it back");
});

test("leases with many keys that end together enter the log a few at a time", async (t) => {
  const { store, commits, run, apply } = await leading(600, true, 100);
  for (let id = 2n; id < 7n; id++) {
    apply({ op: "lease-grant", id, ttlSeconds: 2 });
    for (let at = 0; at < 4000; at++) store.leases.move(`${id}/${at}`, 0n, id);
  }
  run(3000);
  t.is(commits.length, 3);
  for (const commit of commits.splice(0)) commit();
  await nextTurn();
  run(100);
  t.is(commits.length, 2);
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
