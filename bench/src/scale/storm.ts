/**
 * `npm run scale -- storm`: of three members under steady load the leader is killed. A third of the kubelets
 * and all controllers are connected to it; they move to the others, list, and resume their watches.
 */
import { pause } from "../pause.ts";
import { Scrape } from "../scrape.ts";
import type { Target } from "../target.ts";
import { correctnessFigures, judged, latencyOf } from "./limits.ts";
import { killMembers, type Outcome, type ScaleRun } from "./scale-run.ts";

/** The share of the steady load that comes before the kill. */
const CALM_SHARE = 0.25;

async function leaderOf({ metricsUrls, credentials }: Target): Promise<number> {
  for (const [member, url] of metricsUrls.entries())
    if ((await Scrape.take([url], credentials)).max("etcd_server_is_leader") === 1) return member;
  throw new Error("no member is the leader");
}

/** Fails when a lease renewal is missed, a write waits 2 s, or a watcher gets wrong events. */
export async function runStorm(run: ScaleRun): Promise<Outcome> {
  const target = await run.startFilled(3);
  const leader = await leaderOf(target);
  const client = await run.connect(target, leader);
  const kill = async () => {
    await pause(run.options.seconds * 1000 * CALM_SHARE);
    if ((await leaderOf(target)) !== leader)
      throw new Error("the leader changed before the kill: the machine is overloaded, use a smaller size");
    killMembers([target.pids[leader]!]);
    run.note(`killed the leader, m${leader}`);
  };
  const [steady] = await Promise.all([run.steady(client, 0), kill()]);
  const writes = latencyOf(steady.writes, steady.leases);
  return judged([
    { name: "longest write, ms", value: writes.max, limit: 2_000 },
    { name: "p99 of writes, ms", value: writes.p99 },
    { name: "longest lease renewal, ms", value: latencyOf(steady.leases).max },
    { name: "lists of reconnecting informers, MB", value: steady.bytes / 1e6 },
    ...correctnessFigures([steady], run.note),
  ]);
}
