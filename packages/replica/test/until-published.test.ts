import test from "ava";
import { untilPublished } from "../src/until-published.ts";
import { TestCluster } from "./cluster-fixture.ts";

test("a restarted member is ready only when it has what was written before its start", async (t) => {
  const cluster = await TestCluster.start(3);
  t.teardown(() => cluster.stop());
  const leader = await cluster.leader();
  const { id, replica } = cluster.running.find((member) => member !== leader)!;
  await untilPublished(replica);
  await cluster.kill(id);
  const [key, value] = [Buffer.from("a"), Buffer.alloc(10_000)];
  await Promise.all(Array.from({ length: 500 }, () => leader.kv.put({ key, value })));
  const restarted = (await cluster.open(id)).replica;
  // It hears the leader, but gets no entries: its own messages are lost.
  cluster.network.lose(id, leader.id);
  const revision = untilPublished(restarted).then(() => restarted.store.revision);
  await cluster.until(() => restarted.leader !== 0n, "leader");
  const heardAt = performance.now();
  await cluster.until(() => performance.now() > heardAt + 50, "time");
  cluster.network.reset(id, leader.id);
  t.is(await revision, 501);
});
