/** Elections between members whose messages take several ticks. */
import test from "ava";
import type { Message } from "../src/index.ts";
import { Cluster } from "./support/cluster.ts";

const ROUND_TRIP_TICKS = 8;

/** Ticks until there is a leader, with every message half a round trip on its way. */
function ticksToElect(cluster: Cluster): number {
  const travelling: Message[][] = Array.from({ length: ROUND_TRIP_TICKS / 2 }, () => []);
  let ticks = 0;
  for (; cluster.leaders().length === 0 && ticks < 200; ticks++) {
    for (const message of travelling.shift()!) cluster.deliver(message);
    for (const member of cluster.members.values()) {
      if (!member.up) continue;
      member.raft.tick();
      while (cluster.take(member) || cluster.persist(member)) {}
    }
    travelling.push(cluster.inFlight.splice(0));
  }
  return ticks;
}

test("distant members replace a dead leader in one term, within three round trips", (t) => {
  for (let seed = 1; seed <= 40; seed++) {
    const cluster = new Cluster(seed % 2 === 0 ? 3 : 5, seed);
    cluster.elect(1);
    const { term } = cluster.get(1).raft.status();
    cluster.get(1).up = false;
    for (const { raft } of cluster.members.values()) {
      raft.reportRoundTrip(ROUND_TRIP_TICKS);
      raft.loseLeader(1n);
    }
    const ticks = ticksToElect(cluster);
    t.true(ticks <= 3 * ROUND_TRIP_TICKS, `seed ${seed}: ${ticks} ticks`);
    t.is(cluster.get(cluster.leaders()[0]!).raft.status().term, term + 1, `seed ${seed}`);
  }
});

test("distant members that start together elect a leader", (t) => {
  for (let seed = 1; seed <= 40; seed++) {
    const cluster = new Cluster(seed % 2 === 0 ? 3 : 5, seed);
    for (const { raft } of cluster.members.values()) raft.reportRoundTrip(ROUND_TRIP_TICKS);
    const ticks = ticksToElect(cluster);
    t.true(ticks <= 12 + 3 * ROUND_TRIP_TICKS, `seed ${seed}: ${ticks} ticks`);
  }
});
