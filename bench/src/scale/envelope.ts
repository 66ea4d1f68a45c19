/** `npm run scale -- envelope`: one filled member under steady load, against the SLOs; then kill -9. */
import { readFile } from "node:fs/promises";
import { MemorySampler } from "../memory-sampler.ts";
import { correctnessFigures, diskBytes, judged, latencyOf } from "./limits.ts";
import { killMembers, type Outcome, type ScaleRun } from "./scale-run.ts";

/** Resident pages of mapped files, mostly LevelDB's tables, which the kernel can drop; NaN without /proc. */
async function mappedBytes(pid: number): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, "latin1").catch(() => "");
  return Number(/^RssFile:\s*(\d+)/m.exec(status)?.[1]) * 1024;
}

/** Fails when a limit is missed, or a pod is gone after the restart. */
export async function runEnvelope(run: ScaleRun): Promise<Outcome> {
  const { seconds, listSeconds } = run.options;
  if (listSeconds > seconds) throw new Error(`--list-seconds ${listSeconds} must be at most --seconds`);
  const target = await run.startFilled(1);
  const memory = new MemorySampler(target.pids, 2_000);
  const { client, steady } = await (async () => {
    const client = await run.connect(target);
    return { client, steady: await run.profiled("steady", () => run.steady(client)) };
  })().finally(() => memory.stop());
  await run.saveProfiles();
  const figures = [
    { name: "p99 of writes, ms", value: latencyOf(steady.writes, steady.leases).p99, limit: 1_000 },
    { name: "p99 of gets, ms", value: latencyOf(steady.gets).p99, limit: 1_000 },
    { name: "p99 of full lists, ms", value: latencyOf(steady.lists).p99, limit: 30_000 },
    { name: "longest stall of the probe, ms", value: latencyOf(steady.probes).max, limit: 250 },
    { name: "peak RSS, MB", value: memory.peakBytes / 1e6, limit: 3_000 },
    { name: "mapped files within RSS at the end, MB", value: (await mappedBytes(target.pids[0]!)) / 1e6 },
    { name: "disk, MB", value: (await diskBytes(target.dataDirectory)) / 1e6 },
    { name: "CPU, cores", value: steady.cpuMs / 1000 / steady.seconds },
    ...correctnessFigures([steady], run.note),
  ];
  // A restart can fail: the figures so far are not lost with it.
  run.note(figures.map(({ name, value }) => `${name}: ${value.toFixed(1)}`).join("; "));
  killMembers(target.pids);
  client.close();
  await target.stop();
  const restarted = await run.startQuorate(1, target.dataDirectory);
  const list = await run.client(restarted).run({ work: "list", count: 1 });
  return judged([
    ...figures,
    { name: "ready after kill -9, s", value: restarted.readySeconds, limit: 15 },
    { name: "first full list after it, s", value: list.seconds, limit: 30 },
  ]);
}
