import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@quorate/base/free-ports";
import test, { type ExecutionContext } from "ava";
import { LocalCluster } from "../src/local-cluster.ts";

async function placeOf(t: ExecutionContext) {
  t.timeout(9_000);
  const dataDirectory = await mkdtemp(join(tmpdir(), "quorate-start-"));
  t.teardown(() => rm(dataDirectory, { recursive: true, force: true }));
  const [basePort] = await freePorts(11);
  return { dataDirectory, members: 1, basePort: basePort! };
}

test.serial("a stop during the start ends the wait for it", async (t) => {
  const cluster = await LocalCluster.prepare(await placeOf(t));
  cluster.start();
  await Promise.all([t.throwsAsync(cluster.untilReady(), { code: "CLUSTER_NOT_STARTED" }), cluster.stop()]);
});

test.serial("a pid that another process has got since a crash does not delay the start", async (t) => {
  const place = await placeOf(t);
  await mkdir(join(place.dataDirectory, "m1"));
  await writeFile(join(place.dataDirectory, "m1", "member.pid"), `${process.pid}\n`);
  await (await LocalCluster.prepare(place)).stop();
  t.pass();
});

test.serial("the advice for a port in use works for a cluster that exists", async (t) => {
  const place = await placeOf(t);
  await (await LocalCluster.prepare(place)).stop();
  const other = createServer().listen(place.basePort, "127.0.0.1");
  t.teardown(() => other.close());
  await t.throwsAsync(LocalCluster.prepare(place), { code: "PORT_IN_USE", message: /new --data-dir/ });
});
