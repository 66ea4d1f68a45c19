/** Entries that take longer than an election timeout to arrive, with all other messages behind them. */
import test from "ava";
import type { Message } from "../src/index.ts";
import { Cluster } from "./support/cluster.ts";

function elected(): Cluster {
  const cluster = new Cluster(3);
  cluster.elect(1);
  return cluster;
}

test("followers that receive part of a frame keep their leader, and it keeps its quorum", (t) => {
  const cluster = elected();
  cluster.drop = ({ from }) => from === 1n;
  cluster.get(1).raft.readIndex(7n);
  cluster.get(2).raft.loseLeader(1n);
  for (let tick = 0; tick < 50; tick++) {
    for (const id of [2, 3]) cluster.get(id).raft.reportReceiving(1n);
    cluster.tick();
  }
  for (const { raft } of cluster.members.values()) t.like(raft.status(), { leader: 1n, term: 2 });
  t.deepEqual(cluster.get(1).reads, [], "that confirms no read");
});

test("a leader that receives part of a follower's frame keeps its quorum, and loses it after that", (t) => {
  const cluster = elected();
  cluster.drop = ({ to }) => to === 1n;
  for (let tick = 0; tick < 50; tick++) {
    cluster.get(1).raft.reportReceiving(2n);
    cluster.tick(1);
  }
  t.deepEqual(cluster.leaders(), [1n]);
  for (let tick = 0; tick < 20; tick++) cluster.tick(1);
  t.deepEqual(cluster.leaders(), []);
});

test("part of a frame from another member than the leader delays no election", (t) => {
  const cluster = elected();
  cluster.get(1).up = false;
  for (let tick = 0; tick < 15; tick++) {
    cluster.get(2).raft.reportReceiving(3n);
    cluster.get(3).raft.reportReceiving(2n);
    cluster.tick();
  }
  t.is(cluster.leaders().length, 1);
});

test("a large probe is sent once while it is on its way, and again where it was lost", (t) => {
  const cluster = elected();
  const large = "x".repeat(100_000);
  const held: Message[] = [];
  cluster.drop = (message) => message.to === 2n && message.type === "app" && held.push(message) > 0;
  cluster.get(1).raft.reportUnreachable(2n);
  cluster.propose(1, large);
  for (let tick = 0; tick < 5; tick++) cluster.tick();
  t.is(held.filter(({ entries }) => entries?.length).length, 1);
  cluster.drop = () => false;
  cluster.tick();
  t.deepEqual(cluster.texts(2), [large]);
});
