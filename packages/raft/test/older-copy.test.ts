/** A member that is started on an older copy of its own log, vote and state. */
import test from "ava";
import type { Message } from "../src/index.ts";
import { Cluster, Member } from "./support/cluster.ts";

/** Copies a member's disk; the function that is returned restarts the member on that copy. */
function copyOf(cluster: Cluster, id: number): () => void {
  const { conf, hardState, log, applied, appliedIndex } = cluster.get(id);
  const copy = new Member(BigInt(id), conf, 1);
  copy.log.append(log.entries(2, log.lastIndex() + 1, Number.POSITIVE_INFINITY));
  copy.applied.push(...applied);
  Object.assign(copy, { hardState, appliedIndex });
  return () => {
    copy.restart();
    cluster.members.set(copy.id, copy);
  };
}

function pass(cluster: Cluster, ticks: number): void {
  for (let tick = 0; tick < ticks; tick++) cluster.tick();
}

function isolate(cluster: Cluster, id: bigint): void {
  cluster.drop = ({ from, to }) => from === id || to === id;
}

/** Members 1 and 2 have committed "a" and "b" without member 3, and member 2 has lost them. */
function rolledBack(): Cluster {
  const cluster = new Cluster(3);
  cluster.elect(1);
  const restore = copyOf(cluster, 2);
  isolate(cluster, 3n);
  cluster.propose(1, "a", "b");
  restore();
  return cluster;
}

test("the leader sends lost entries again, and reports that once", (t) => {
  const cluster = rolledBack();
  pass(cluster, 2);
  t.deepEqual(cluster.texts(2), ["a", "b"]);
  t.is(cluster.get(2).raft.lostIndex, 0);
  t.deepEqual(cluster.get(1).raft.takeLostEntries(), [{ member: 2n, acknowledgedIndex: 4 }]);
  t.deepEqual(cluster.get(1).raft.takeLostEntries(), []);
});

test("until it has caught up, it helps elect only a member that has the committed entries", (t) => {
  const cluster = rolledBack();
  cluster.drop = ({ type, to }) => type !== "heartbeat" || to !== 2n;
  cluster.tick(1);
  t.is(cluster.get(2).raft.lostIndex, 4);
  cluster.get(1).up = false;
  cluster.drop = () => false;
  pass(cluster, 100);
  t.deepEqual(cluster.leaders(), []);
  cluster.get(1).restart();
  pass(cluster, 50);
  for (const id of [1, 2, 3]) t.deepEqual(cluster.texts(id), ["a", "b"]);
});

test("a leader that knows nothing of the loss protects the entries with its first append", (t) => {
  const cluster = rolledBack();
  // Member 3 votes for member 1 in a new term, and gets none of its entries.
  cluster.get(2).up = false;
  cluster.get(1).restart();
  cluster.get(3).restart();
  cluster.drop = ({ type }) => type === "app";
  cluster.elect(1);
  cluster.get(2).up = true;
  cluster.drop = ({ type, to }) => type === "app-resp" || (type === "app" && to === 3n);
  cluster.tick(1);
  cluster.get(1).up = false;
  cluster.drop = () => false;
  pass(cluster, 100);
  t.deepEqual(cluster.leaders(), []);
  cluster.get(1).restart();
  pass(cluster, 50);
  for (const id of [1, 2, 3]) t.deepEqual(cluster.texts(id), ["a", "b"]);
});

test("entries of the copy that were never committed are not applied on a heartbeat's word", (t) => {
  const cluster = new Cluster(3);
  cluster.elect(1);
  isolate(cluster, 1n);
  cluster.propose(1, "x", "y", "z");
  const restore = copyOf(cluster, 1);
  cluster.get(3).restart();
  cluster.get(2).restart();
  cluster.elect(2);
  cluster.drop = () => false;
  cluster.propose(2, "a");
  pass(cluster, 2);
  t.deepEqual(cluster.texts(1), ["a"]);
  restore();
  cluster.get(2).raft.reportUnreachable(1n);
  pass(cluster, 2);
  t.deepEqual(cluster.texts(1), ["a"]);
});

test("an entry that a follower has lost is not committed by counting that follower", (t) => {
  const cluster = new Cluster(5);
  cluster.elect(1);
  const restore = copyOf(cluster, 2);
  cluster.drop = ({ to }) => to > 2n;
  cluster.propose(1, "a");
  restore();
  cluster.get(1).raft.reportUnreachable(2n);
  cluster.drop = ({ to, entries }) => to > 2n || (entries?.length ?? 0) > 0;
  cluster.tick(1);
  cluster.drop = ({ to }) => to === 2n || to > 3n;
  pass(cluster, 2);
  t.is(cluster.get(3).log.lastIndex(), 3);
  t.deepEqual(cluster.texts(1), []);
});

test("it gives no second vote in a term whose leader it has heard", (t) => {
  const cluster = new Cluster(3);
  const restore = copyOf(cluster, 2);
  cluster.elect(1);
  restore();
  pass(cluster, 2);
  const { raft } = cluster.get(2);
  raft.loseLeader(1n);
  const late: Message = { type: "vote", from: 3n, to: 2n, term: 2, index: 2, logTerm: 2 };
  raft.step(late);
  t.like(raft.take()!.afterPersist, [{ type: "vote-resp", reject: true }]);
});

test("a member with committed entries that a later leader lacks stops, and keeps them", (t) => {
  const cluster = rolledBack();
  cluster.get(1).up = false;
  cluster.get(3).restart();
  cluster.drop = () => false;
  cluster.elect(3);
  cluster.get(1).restart();
  t.throws(() => pass(cluster, 2), { code: "LOG_DIVERGED", message: /^entry 3 is committed here/ });
  t.deepEqual(cluster.texts(1), ["a", "b"]);
});
