import { MemoryOrderedStore } from "@quorate/mvcc";
import test, { type ExecutionContext } from "ava";
import { TestCluster } from "./cluster-fixture.ts";

const PUT = { key: Buffer.from("k"), value: Buffer.from("v") };

/** A cluster, and all that its members have published, in order. */
async function start(t: ExecutionContext, size: number, hasOneClient = false) {
  const published: (number | undefined)[] = [];
  const publishRevision = (revision: number | undefined) => published.push(revision);
  const cluster = await TestCluster.start(size, { publishRevision, hasOneClient });
  t.teardown(() => cluster.stop());
  return { cluster, published, leader: await cluster.leader() };
}

test("the only member never publishes a revision below a write that a client has seen", async (t) => {
  const { leader, published } = await start(t, 1);
  const atDelivery: (number | undefined)[] = [];
  leader.kv.watch({ key: PUT.key }, { batch: () => atDelivery.push(published.at(-1)), closed: () => {} });
  for (let i = 0; i < 5; i++) {
    const { header } = await leader.kv.put(PUT);
    t.is(published.at(-1), header.revision);
    t.true((atDelivery[i] ?? header.revision) >= header.revision);
  }
  t.is(atDelivery.length, 5);
});

test("with one client, writes leave the published revision as it is", async (t) => {
  const { leader, published } = await start(t, 1, true);
  await leader.kv.barrier();
  const before = [...published];
  for (let i = 0; i < 5; i++) await leader.kv.put(PUT);
  t.is(before.at(-1), 1);
  t.deepEqual(published, before);
});

for (const hasOneClient of [false, true]) {
  const clients = hasOneClient ? "one client" : "many clients";

  test(`${clients}: after a crash, nothing is published until the log is applied again`, async (t) => {
    const { cluster, leader, published } = await start(t, 1, hasOneClient);
    await leader.kv.put(PUT);
    const synced = new MemoryOrderedStore();
    for await (const page of leader.state.store.pages({}))
      synced.stage(page.map(([key, value]) => ({ type: "put", key, value })));
    for (let i = 1; i < 20; i++) await leader.kv.put(PUT);
    await cluster.kill(leader.id);
    t.is(published.at(-1), undefined);
    published.length = 0;
    leader.state.store = synced;
    await cluster.open(leader.id);
    await cluster.until(() => published.at(-1) !== undefined, "a published revision");
    t.deepEqual(new Set(published), new Set([undefined, 21]));
  });

  test(`${clients}: a learner ends the publishing, and its removal resumes it`, async (t) => {
    const { leader, published } = await start(t, 1, hasOneClient);
    const change = (op: "add-learner" | "remove") =>
      leader.replica.callLeader({ op: "change-members", change: op, member: 2n, peerUrls: ["https://m2:1"] });
    await change("add-learner");
    await leader.kv.put(PUT);
    t.is(published.at(-1), undefined);
    await change("remove");
    t.is(published.at(-1), 2);
  });

  test(`${clients}: no member of three publishes a revision`, async (t) => {
    const { leader, published } = await start(t, 3, hasOneClient);
    await leader.kv.put(PUT);
    t.deepEqual(new Set(published), new Set([undefined]));
  });
}
