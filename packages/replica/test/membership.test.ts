import { type ConfChange, changedConf } from "@quorate/raft";
import test from "ava";
import { ClusterMembership } from "../src/members/cluster-membership.ts";
import { clusterIdOf, memberIdOf, parseInitialCluster } from "../src/members/member-attributes.ts";
import { encodeMemberContext, MemberBook } from "../src/members/member-book.ts";
import type { PeerMessage } from "../src/peers/peer-transport.ts";
import { TestCluster } from "./cluster-fixture.ts";

const bytes = (text: string) => Buffer.from(text);

async function change(
  cluster: TestCluster,
  op: "add" | "add-learner" | "promote" | "remove",
  member: bigint,
): Promise<void> {
  // Not the one concerned, and not always the leader.
  const asked = (cluster.running.find(({ id }) => id !== member) ?? cluster.running[0]!).replica;
  const peerUrls = [`https://m${member}:1`];
  await asked.callLeader({ op: "change-members", change: op, member, peerUrls });
}

test("a learner joins, catches up through a snapshot, is promoted, and an old member is removed", async (t) => {
  const cluster = await TestCluster.start(3);
  t.teardown(() => cluster.stop());
  const { kv } = await cluster.leader();
  await Promise.all(Array.from({ length: 50 }, (_, i) => kv.put({ key: bytes(`k${i}`), value: bytes("v") })));
  await change(cluster, "add-learner", 4n);
  await t.throwsAsync(change(cluster, "add", 4n), { code: "MEMBER_EXISTS" });
  await t.throwsAsync(change(cluster, "promote", 4n), { code: "LEARNER_NOT_READY" });
  await t.throwsAsync(change(cluster, "promote", 1n), { code: "NOT_A_LEARNER" });
  await t.throwsAsync(change(cluster, "promote", 99n), { code: "MEMBER_NOT_FOUND" });
  const joined = await cluster.open(4n, { bootstrap: undefined });
  await cluster.until(() => joined.replica.store.revision === 51, "caught up");
  await cluster.until(() => joined.replica.status().isLearner, "learner");
  const leader = await cluster.leader();
  await cluster.until(
    () => (leader.replica.status().progress.find(({ id }) => id === 4n)?.match ?? 0) > 50,
    "the learner's answers",
  );
  await cluster.until(() => leader.replica.status().members.every(({ name }) => name !== ""), "names");
  await change(cluster, "promote", 4n);
  await cluster.until(() => !joined.replica.status().isLearner, "promotion");
  await cluster.until(
    () => joined.replica.status().members.every(({ name }) => name !== ""),
    "the names of all",
  );
  const gone = cluster.running.find(({ id, replica }) => id !== 4n && replica.status().role !== "leader")!;
  await change(cluster, "remove", gone.id);
  await cluster.until(() => gone.failure !== undefined, "the end of the removed member");
  t.is((gone.failure as unknown as { code: string }).code, "MEMBER_REMOVED");
  await t.throwsAsync(change(cluster, "add", gone.id), { code: "MEMBER_REMOVED" });
  t.is((await joined.kv.range({ key: bytes("k"), rangeEnd: bytes("l"), countOnly: true })).count, 50);
});

test("a dead member is replaced in one step, at the same address", async (t) => {
  const cluster = await TestCluster.start(3);
  t.teardown(() => cluster.stop());
  const leader = await cluster.leader();
  await cluster.until(() => leader.replica.status().members.every(({ name }) => name !== ""), "names");
  const [dead, asked] = cluster.running.filter((member) => member !== leader);
  await cluster.kill(dead!.id);
  const replace = (leaving: bigint, member: bigint, peerUrls: readonly string[]) =>
    asked!.replica.callLeader({ op: "replace-member", leaving, member, peerUrls, asLearner: false });
  const url = `https://m${dead!.id}:1`;
  await t.throwsAsync(replace(99n, 4n, [url]), { code: "MEMBER_NOT_FOUND" });
  await t.throwsAsync(replace(dead!.id, asked!.id, [url]), { code: "MEMBER_EXISTS" });
  await t.throwsAsync(replace(dead!.id, 4n, [`https://m${asked!.id}:1`]), { code: "PEER_URL_EXISTS" });
  t.true(leader.replica.state.membership.conf.voters.includes(dead!.id), "refused as a whole");
  await replace(dead!.id, 4n, [url]);
  const { membership } = leader.replica.state;
  const voters = [leader.id, asked!.id, 4n].sort();
  t.like(membership.conf, { voters, votersOutgoing: [], autoLeave: false });
  t.true(membership.isRemoved(dead!.id));
  t.deepEqual(membership.find(4n)!.peerUrls, [url]);
  const joined = await cluster.open(4n, { bootstrap: undefined });
  await cluster.until(() => joined.replica.status().members.length === 3, "the state of the others");
  await joined.kv.put({ key: bytes("a"), value: bytes("1") });
  t.false(joined.replica.status().isLearner);
});

test("the leader is replaced as any other, and stops once another leads", async (t) => {
  const cluster = await TestCluster.start(3);
  t.teardown(() => cluster.stop());
  const leader = await cluster.leader();
  await cluster.until(() => leader.replica.status().members.every(({ name }) => name !== ""), "names");
  const peerUrls = ["https://m4:1"];
  await leader.replica.callLeader({
    op: "replace-member",
    leaving: leader.id,
    member: 4n,
    peerUrls,
    asLearner: true,
  });
  await cluster.until(() => leader.failure !== undefined, "the end of the replaced member");
  t.is((leader.failure as unknown as { code: string }).code, "MEMBER_REMOVED");
  const next = await cluster.leader();
  t.true(next.replica.state.membership.isLearner(4n));
  await next.kv.put({ key: bytes("a"), value: bytes("1") });
});

test("a member is replaced at its address within the second in which it was added", async (t) => {
  const cluster = await TestCluster.start(1);
  t.teardown(() => cluster.stop());
  const { replica, kv } = await cluster.leader();
  await kv.put({ key: bytes("a"), value: bytes("1") });
  replica.options.clock.wallMs = () => 1000;
  const membership = new ClusterMembership(replica);
  const learner = { peerUrls: ["https://m2:1"], isLearner: true };
  const { id } = await membership.add(learner);
  t.not((await membership.replace(id, learner)).id, id);
});

test("a change that follows a replacement or a leadership transfer at once waits for it", async (t) => {
  const cluster = await TestCluster.start(3);
  t.teardown(() => cluster.stop());
  const { replica, id: leader } = await cluster.leader();
  await cluster.until(() => replica.status().members.every(({ name }) => name !== ""), "names");
  await change(cluster, "add-learner", 4n);
  const peerUrls = ["https://m5:1"];
  await Promise.all([
    replica.callLeader({ op: "replace-member", leaving: 4n, member: 5n, peerUrls, asLearner: true }),
    replica.callLeader({ op: "change-members", change: "remove", member: 5n, peerUrls: [] }),
  ]);
  t.deepEqual([...replica.state.membership.ids()], [1n, 2n, 3n]);
  const next = cluster.running.find(({ id }) => id !== leader)!;
  await Promise.all([
    replica.callLeader({ op: "move-leader", member: next.id }),
    replica.callLeader({ op: "change-members", change: "add-learner", member: 6n, peerUrls }),
  ]);
  t.true(next.replica.state.membership.isLearner(6n));
});

test("a change that has waited is validated against the one before it", async (t) => {
  const cluster = await TestCluster.start(1);
  t.teardown(() => cluster.stop());
  const { replica } = await cluster.leader();
  const first = change(cluster, "add-learner", 2n);
  await t.throwsAsync(change(cluster, "add-learner", 2n), { code: "MEMBER_EXISTS" });
  await first;
  const membership = new ClusterMembership(replica, { learnersMax: 2 });
  const add = (host: string) => membership.add({ peerUrls: [`https://${host}:1`], isLearner: true });
  await Promise.all([add("a"), t.throwsAsync(add("b"), { code: "TOO_MANY_LEARNERS" })]);
});

test("of equal changes at the same time only one succeeds", async (t) => {
  const cluster = await TestCluster.start(1);
  t.teardown(() => cluster.stop());
  const membership = new ClusterMembership((await cluster.leader()).replica, { idOf: () => 2n });
  const add = (isLearner: boolean) => membership.add({ peerUrls: ["https://m2:1"], isLearner });
  await Promise.all([add(true), t.throwsAsync(add(false), { code: "MEMBER_EXISTS" })]);
  await Promise.all([
    membership.remove(2n),
    t.throwsAsync(membership.remove(2n), { code: "MEMBER_NOT_FOUND" }),
  ]);
});

test("a change is refused within its own timeout if the one before it can't be committed", async (t) => {
  const cluster = await TestCluster.start(1, { electionMs: 60_000 });
  t.teardown(() => cluster.stop());
  const { replica } = await cluster.leader();
  await cluster.until(() => replica.status().members[0]!.name !== "", "its name");
  // The second voter never starts.
  await change(cluster, "add", 2n);
  const remove = () => new ClusterMembership(replica).remove(2n, { timeoutMs: 1000 });
  const first = t.throwsAsync(remove(), { code: "TIMEOUT" });
  await t.throwsAsync(remove(), { code: "CONF_CHANGE_PENDING" });
  await first;
});

test("the only voter is not replaced by a learner", async (t) => {
  const cluster = await TestCluster.start(1);
  t.teardown(() => cluster.stop());
  const { replica } = await cluster.leader();
  const call = { op: "replace-member", leaving: 1n, member: 2n, peerUrls: ["https://m2:1"] } as const;
  await t.throwsAsync(replica.callLeader({ ...call, asLearner: true }), { code: "LAST_VOTER" });
});

test("who leaves through a joint configuration stays known until it is left, over a restart too", (t) => {
  const ids = [1n, 2n, 3n];
  const attributes = (id: bigint) => ({ id, name: `m${id}`, peerUrls: [`https://m${id}:1`], clientUrls: [] });
  const membership = MemberBook.initial(ids.map(attributes));
  const change: ConfChange = {
    steps: [
      { type: "remove", member: 3n },
      { type: "add-learner", member: 4n },
    ],
    context: encodeMemberContext(attributes(4n)),
  };
  membership.applyChange(change, changedConf(membership.conf, change));
  const { value } = membership.takeWrite() as { value: Uint8Array };
  const again = MemberBook.read(() => value)!;
  t.deepEqual([...again.ids()], [1n, 2n, 3n, 4n]);
  t.false(again.isRemoved(3n));
  const leave: ConfChange = { steps: [], context: new Uint8Array(0) };
  again.applyChange(leave, changedConf(again.conf, leave));
  t.deepEqual([...again.ids()], [1n, 2n, 4n]);
  t.true(again.isRemoved(3n));
  t.is(again.find(4n)!.name, "m4");
});

test("a removed member that comes back with its old data is told so and stops", async (t) => {
  const cluster = await TestCluster.start(3);
  t.teardown(() => cluster.stop());
  const leader = await cluster.leader();
  await cluster.until(() => leader.replica.status().members.every(({ name }) => name !== ""), "names");
  const gone = cluster.running.find((member) => member !== leader)!;
  await cluster.kill(gone.id);
  await change(cluster, "remove", gone.id);
  const back = await cluster.open(gone.id);
  // Its outcome is open to whoever asked: an error that says so, and not that a member was not found.
  const pending = t.throwsAsync(back.kv.put({ key: bytes("b"), value: bytes("1") }), { code: "STOPPED" });
  await cluster.until(() => back.failure !== undefined, "the refusal");
  await pending;
  t.is((back.failure as unknown as { code: string }).code, "MEMBER_REMOVED");
  await leader.kv.put({ key: bytes("a"), value: bytes("1") });
});

test("a learner that was started so is promoted by itself once it has caught up", async (t) => {
  const cluster = await TestCluster.start(3);
  t.teardown(() => cluster.stop());
  const leader = await cluster.leader();
  await cluster.until(() => leader.replica.status().members.every(({ name }) => name !== ""), "names");
  await Promise.all(
    Array.from({ length: 50 }, (_, i) => leader.kv.put({ key: bytes(`k${i}`), value: bytes("v") })),
  );
  await change(cluster, "add-learner", 4n);
  t.true(leader.replica.state.membership.isLearner(4n));
  const joined = await cluster.open(4n, { bootstrap: undefined, promoteWhenReady: true });
  await cluster.until(() => leader.replica.state.membership.conf.voters.includes(4n), "the promotion");
  await cluster.until(() => !joined.replica.status().isLearner, "the promotion's end");
  t.is(joined.replica.store.revision, 51);
});

test("a change that would endanger the majority is rejected, unless the operator said not to check", async (t) => {
  const cluster = await TestCluster.start(3);
  t.teardown(() => cluster.stop());
  const leader = await cluster.leader();
  await cluster.until(() => leader.replica.status().members.every(({ name }) => name !== ""), "names");
  const [down, up] = cluster.running.filter((member) => member !== leader);
  await cluster.kill(down!.id);
  await t.throwsAsync(change(cluster, "add", 4n), { code: "UNHEALTHY" });
  await t.throwsAsync(change(cluster, "remove", up!.id), { code: "UNHEALTHY" });
  await change(cluster, "remove", down!.id);
  t.is(leader.replica.state.membership.conf.voters.length, 2);
});

test("the last member that votes can't be removed", async (t) => {
  const cluster = await TestCluster.start(1);
  t.teardown(() => cluster.stop());
  await cluster.leader();
  await t.throwsAsync(change(cluster, "remove", 1n), { code: "LAST_VOTER" });
});

test("ids are those that etcd makes of the same flags", (t) => {
  const members = parseInitialCluster(
    "infra0=http://127.0.0.1:2380,infra1=http://127.0.0.1:2381,infra2=http://127.0.0.1:2382",
  );
  const ids = members.map(({ peerUrls }) => memberIdOf(peerUrls, "etcd-cluster"));
  t.is(new Set(ids).size, 3);
  t.is(clusterIdOf(ids), clusterIdOf([...ids].reverse()));
  for (const text of ["m1", "=https://x:1", "m1=nothing", "m1=https://x:1,,"]) {
    t.throws(() => parseInitialCluster(text), { code: "INVALID_INITIAL_CLUSTER" });
  }
});

test("a leader that is deposed in the turn of a change does not pass it on as checked", async (t) => {
  const cluster = await TestCluster.start(3);
  t.teardown(() => cluster.stop());
  const old = await cluster.leader();
  await cluster.until(() => old.replica.status().members.every(({ name }) => name !== ""), "names");
  const others = cluster.running.filter((member) => member !== old);
  const successor = () => others.find(({ replica }) => replica.status().role === "leader");
  const handlers = cluster.network.handlers(old.id)!;
  const { receive } = handlers;
  // It hears neither of the election nor of the member that is added behind it.
  const deaf = Object.assign(handlers, { receive: (() => {}) as typeof receive });
  const call = { op: "change-members", change: "add-learner", member: 4n } as const;
  void old.replica.callLeader({ op: "move-leader", member: others[0]!.id }).catch(() => {});
  await cluster.until(() => successor() !== undefined, "the next leader");
  const next = successor()!;
  await next.kv.put({ key: bytes("a"), value: bytes("1") });
  await next.replica.callLeader({ ...call, peerUrls: ["https://first:1"] });
  const { term } = next.replica.status();
  deaf.receive = receive;
  receive(next.id, [{ kind: "raft", message: { type: "heartbeat", from: next.id, to: old.id, term } }]);
  const again = old.replica.callLeader({ ...call, peerUrls: ["https://second:1"] });
  await t.throwsAsync(again, { code: "MEMBER_EXISTS" });
  t.deepEqual(next.replica.state.membership.find(4n)!.peerUrls, ["https://first:1"]);
});

test("a member that publishes its client URLs keeps the peer URLs that it got while it was down", async (t) => {
  const cluster = await TestCluster.start(3);
  t.teardown(() => cluster.stop());
  const leader = await cluster.leader();
  await cluster.until(() => leader.replica.status().members.every(({ name }) => name !== ""), "names");
  const { id } = cluster.running.find((member) => member !== leader)!;
  await cluster.kill(id);
  const [peerUrls, clientUrls] = [["https://moved:1"], ["https://moved:2"]];
  await new ClusterMembership(leader.replica).update(id, peerUrls);
  const { replica } = await cluster.open(id, { clientUrls });
  // It hears of the leader for some ticks before it gets entries, as behind a snapshot.
  const handlers = cluster.network.handlers(id)!;
  const { receive } = handlers;
  let heartbeats = 0;
  handlers.receive = (from, messages) => {
    const typeOf = (one: PeerMessage) => one.kind === "raft" && one.message.type;
    if (messages.some((one) => typeOf(one) === "heartbeat")) heartbeats++;
    receive(from, heartbeats > 4 ? messages : messages.filter((one) => typeOf(one) !== "app"));
  };
  const published = () => replica.state.membership.find(id)!;
  await cluster.until(() => published().clientUrls[0] === clientUrls[0], "the client URLs");
  t.deepEqual(published().peerUrls, peerUrls);
});
