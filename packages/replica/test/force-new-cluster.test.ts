import { encodeConfChange } from "@quorate/raft";
import test from "ava";
import { ClusterMembership } from "../src/members/cluster-membership.ts";
import { TestCluster } from "./cluster-fixture.ts";

const key = Buffer.from("k");

test("a member that joins with --force-new-cluster and no data gets the cluster's data", async (t) => {
  const cluster = await TestCluster.start(1);
  t.teardown(() => cluster.stop());
  const { kv, replica } = await cluster.leader();
  await kv.put({ key, value: key });
  await new ClusterMembership(replica, { idOf: () => 2n }).add({
    peerUrls: ["https://m2:1"],
    isLearner: true,
  });
  const joined = await cluster.open(2n, { bootstrap: undefined, forceNewCluster: true });
  t.is((await joined.kv.range({ key })).count, 1);
  t.regex(cluster.lines.join("\n"), /m2 --force-new-cluster is ignored/);
});

test("--force-new-cluster also removes a member whose addition was not applied, and names all", async (t) => {
  const cluster = await TestCluster.start(2);
  t.teardown(() => cluster.stop());
  const { id, replica, kv } = await cluster.leader();
  await cluster.until(() => replica.state.membership.list().every(({ name }) => name), "names");
  await kv.barrier();
  await cluster.kill(3n - id);
  const [term, index] = [replica.status().term, replica.log.lastIndex()];
  const data = encodeConfChange({ steps: [{ type: "add-voter", member: 7n }], context: new Uint8Array(0) });
  await replica.options.log.append({ entries: [{ index: index + 1, term, type: "conf", data }] });
  await cluster.kill(id);
  const alone = await cluster.open(id, { forceNewCluster: true });
  t.deepEqual([...alone.replica.state.membership.removed()], [3n - id, 7n]);
  t.regex(cluster.lines.join("\n"), new RegExp(`--force-new-cluster removed the members ${3n - id}, 7`));
});
