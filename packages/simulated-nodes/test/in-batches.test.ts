import { setImmediate } from "node:timers/promises";
import test from "ava";
import { inBatches } from "../src/workloads/in-batches.ts";

test("the writes for 5,000 nodes are sent a hundred at a time, and a failure ends them", async (t) => {
  const nodes = Array.from({ length: 5_000 }, (_, i) => i);
  let [pending, most, sent] = [0, 0, 0];
  const results = await inBatches(nodes, async (node) => {
    most = Math.max(most, ++pending);
    await setImmediate();
    pending--;
    return node;
  });
  t.is(results.join(), nodes.join());
  t.is(most, 100);
  await t.throwsAsync(inBatches(nodes, () => Promise.reject(new Error(`${++sent}`))));
  t.is(sent, 100);
});
