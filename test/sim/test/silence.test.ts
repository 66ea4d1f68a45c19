/** How soon a leader is replaced, and when it is not: whole members in simulated time. */
import { seededRandom } from "@quorate/base";
import test from "ava";
import { type ProfileOverrides, profileOf } from "../src/profile.ts";
import { SimCluster } from "../src/world/sim-cluster.ts";
import type { SimMember } from "../src/world/sim-member.ts";

const PUT = { key: Buffer.from("k"), value: Buffer.from("v") };

async function calmCluster(seed: number, overrides: ProfileOverrides = {}) {
  const random = seededRandom(seed);
  const calm = { members: 3, faults: [], fixedTimeouts: 0, corruptCheckMs: 0, trimEntries: 2000, drift: 1 };
  const cluster = new SimCluster(profileOf(random, { ...calm, ...overrides }), random);
  const { loop, network } = cluster;
  const timed = async (work: Promise<unknown>): Promise<number> => {
    const begunAt = loop.now;
    let isDone = false;
    await Promise.all([work.finally(() => (isDone = true)), loop.run(() => isDone)]);
    return loop.now - begunAt;
  };
  const pass = (ms: number) => timed(loop.sleep(ms));
  await pass(4000 + random.int(100));
  const leader = cluster.leader!;
  const followers = cluster.serving.filter((member) => member !== leader);
  const termNow = (): number => Math.max(...cluster.serving.map(({ replica }) => replica!.status().term));
  const term = termNow();
  const write = () => timed(followers.at(-1)!.kv!.put(PUT));
  return {
    ...{ cluster, leader, followers, pass, write },
    elections: () => termNow() - term,
    timeoutMs: () => followers[0]!.replica!.status().electionTimeoutMs,
    isolate: ({ id }: SimMember): void => {
      for (const other of cluster.members.keys()) {
        network.cut(id, other);
        network.cut(other, id);
      }
    },
    /** The longest write of that time. */
    writeFor: async (ms: number): Promise<number> => {
      let longestMs = 0;
      for (const end = loop.now + ms; loop.now < end; await pass(30))
        longestMs = Math.max(longestMs, await write());
      return longestMs;
    },
  };
}

test.serial("a leader that is frozen or cut off costs one election and under half a second", async (t) => {
  for (let seed = 1; seed <= 12; seed++) {
    const members = seed % 3 === 0 ? 5 : 3;
    const { leader, followers, isolate, write, elections } = await calmCluster(seed, { members });
    await write();
    // Of five, the one whose turn to campaign comes first is gone too.
    for (const victim of members === 5 ? [leader, followers[0]!] : [leader]) {
      if (seed % 2 === 0) victim.life!.pause(5000);
      else isolate(victim);
    }
    const ms = await write();
    t.true(ms < 450, `seed ${seed}: ${ms} ms`);
    t.is(elections(), 1, `seed ${seed}`);
  }
});

test.serial("an election timeout that was set is waited for", async (t) => {
  const { leader, pass, elections, timeoutMs } = await calmCluster(1, { fixedTimeouts: 3 });
  t.is(timeoutMs(), 1000);
  leader.life!.pause(750);
  await pass(2000);
  t.is(elections(), 0);
});

test.serial("stalls of the leader make followers patient, and calm makes them quick again", async (t) => {
  const { leader, pass, elections, timeoutMs } = await calmCluster(2);
  for (const stallMs of [240, 330, 500]) {
    leader.life!.pause(stallMs);
    await pass(3000);
  }
  t.is(elections(), 0);
  t.is(timeoutMs(), 1000);
  await pass(100_000);
  t.true(timeoutMs() < 380);
});

test.serial("one outage leaves the timeout as it is, a second one soon after does not", async (t) => {
  const { followers, pass, timeoutMs } = await calmCluster(2);
  followers[0]!.life!.pause(600);
  await pass(3000);
  t.true(timeoutMs() < 380);
  followers[0]!.life!.pause(600);
  await pass(3000);
  t.is(timeoutMs(), 1000);
});

test.serial("a machine that stands still with all members on it keeps its leader", async (t) => {
  for (const stallMs of [340, 600, 5000]) {
    const { leader, followers, pass, elections } = await calmCluster(stallMs);
    for (const { life } of followers) life!.pause(stallMs);
    leader.life!.pause(stallMs + 100);
    await pass(stallMs + 2000);
    t.is(elections(), 0, `${stallMs} ms`);
  }
});

test.serial("one follower that gives its leader up changes nothing", async (t) => {
  const { cluster, leader, followers, pass, elections } = await calmCluster(3);
  const { id, replica } = followers[0]!;
  cluster.network.hold(leader.id, id, 700);
  await pass(500);
  t.is(replica!.leader, 0n);
  await pass(1000);
  t.like(replica!.status(), { leader: leader.id, leaderChanges: 1 });
  t.is(elections(), 0);
});

test.serial("long round trips lengthen the timeout", async (t) => {
  const { cluster, pass, timeoutMs } = await calmCluster(4);
  cluster.network.faults.delayMs = 50;
  await pass(6000);
  t.true(timeoutMs() >= 550 && timeoutMs() < 580, `${timeoutMs()} ms`);
});

test.serial(
  "a leader whose disk is slow or hangs hands over, and no write through others waits",
  async (t) => {
    for (const slowness of [100, 100_000]) {
      const { cluster, leader, writeFor, elections } = await calmCluster(5);
      leader.machine.disk.slowness = slowness;
      const longestMs = await writeFor(1200);
      t.true(longestMs < 30, `${longestMs} ms`);
      t.not(cluster.leader?.id, leader.id);
      t.is(elections(), 1);
    }
  },
);

test.serial("where all disks are slow the leader stays, and the timeout is longer", async (t) => {
  const { cluster, writeFor, elections, timeoutMs } = await calmCluster(6);
  for (const { machine } of cluster.serving) machine.disk.slowness = 100;
  await writeFor(20_000);
  t.is(elections(), 0);
  t.true(timeoutMs() > 500, `${timeoutMs()} ms`);
});
