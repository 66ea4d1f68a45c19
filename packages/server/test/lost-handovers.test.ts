// Runs in its own process: it is the primary of `node:cluster`.
import cluster from "node:cluster";
import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { SystemClock } from "@quorate/base";
import { processDescriptors } from "@quorate/base/file-descriptors";
import test from "ava";
import { ApiWorkerProcess } from "../src/workers/api-worker-process.ts";
import { boundHandovers } from "../src/workers/bound-handovers.ts";
import type { WorkerSettings } from "../src/workers/worker-messages.ts";

const slotsInUse = () => processDescriptors().open[0];

test("a connection on its way to a worker that dies is closed, and frees its slot", async (t) => {
  t.timeout(10_000);
  cluster.schedulingPolicy = cluster.SCHED_RR;
  const exec = fileURLToPath(new URL("./support/silent-worker.ts", import.meta.url));
  cluster.setupPrimary({ exec, args: [], execArgv: [] });
  boundHandovers();
  const worker = new ApiWorkerProcess(1, new SystemClock(), () => ({}) as WorkerSettings);
  t.teardown(() => worker.kill());
  worker.start();
  const [, { port }] = await once(cluster, "listening");
  const client = connect(port, "127.0.0.1").on("error", () => {});
  const closed = new Promise((resolve) => client.once("close", resolve));
  while (slotsInUse() === 0) await delay(1);
  worker.kill();
  await closed;
  t.is(slotsInUse(), 0);
});
