/**
 * `npm run scale -- envelope`: one filled member under steady load, against the SLOs. Then it is killed and
 * restarted, and all clients reconnect at once and resume their watches.
 */
import { readFile } from "node:fs/promises";
import { MemorySampler } from "../memory-sampler.ts";
import type { Target } from "../target.ts";
import { correctnessFigures, diskBytes, type Figure, judged, latencyOf } from "./limits.ts";
import { killMembers, type Outcome, type ScaleClient, type ScaleRun } from "./scale-run.ts";

/** Of the steady load during which the clients reconnect. */
const RECONNECT_SECONDS = 30;

/** Resident pages of mapped files, mostly LevelDB's tables, which the kernel can drop; NaN without /proc. */
async function mappedBytes(pid: number): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, "latin1").catch(() => "");
  return Number(/^RssFile:\s*(\d+)/m.exec(status)?.[1]) * 1024;
}

/** Fails when a limit is missed, or a pod or an event is gone after the restart. */
export async function runEnvelope(run: ScaleRun): Promise<Outcome> {
  const { seconds, listSeconds } = run.options;
  if (listSeconds > seconds) throw new Error(`--list-seconds ${listSeconds} must be at most --seconds`);
  const target = await run.startFilled(1);
  const memory = new MemorySampler(target.pids, 2_000);
  const { client, steady } = await (async () => {
    const client = await run.connect(target);
    return { client, steady: await run.profiled("steady", () => run.steady(client)) };
  })().finally(() => memory.stop());
  if (run.options.profile === "steady") await run.saveProfiles();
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
  return judged([...figures, ...(await restartFigures(run, target, client))]);
}

async function restartFigures(run: ScaleRun, target: Target, client: ScaleClient): Promise<Figure[]> {
  // Real clients back off, on CPUs of their own.
  const { readySeconds, pids } = await client.suspended(async () => {
    killMembers(target.pids);
    await target.stop();
    return run.startQuorate(1, target.dataDirectory);
  });
  run.note(`ready after ${readySeconds.toFixed(1)} s`);
  const memory = new MemorySampler(pids, 2_000);
  const seconds = Math.min(RECONNECT_SECONDS, run.options.seconds);
  const resumed = await run
    .profiled("reconnect", () => run.steady(client, 0, seconds))
    .finally(() => memory.stop());
  if (run.options.profile === "reconnect") await run.saveProfiles();
  for (const line of resumed.wrongWatchers.slice(0, 5)) run.note(line);
  const list = await client.run({ work: "list", count: 1 });
  return [
    { name: "ready after kill -9, s", value: readySeconds, limit: 15 },
    { name: "longest lease renewal after it, s", value: latencyOf(resumed.leases).max / 1000 },
    { name: "longest write after it, s", value: latencyOf(resumed.writes).max / 1000 },
    { name: "watchers of pods caught up after it, s", value: resumed.seconds },
    { name: "watchers with wrong events after it", value: resumed.wrongWatchers.length, limit: 0 },
    { name: "peak RSS after it, MB", value: memory.peakBytes / 1e6, limit: 3_000 },
    { name: "full list after it, s", value: list.seconds, limit: 30 },
  ];
}
