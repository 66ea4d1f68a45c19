/**
 * `node test/sim/src/calm.ts`: three real members under light writes, to which no harm is done. Every
 * election is a false one. The load is whatever else runs on the machine; it is recorded, not made.
 */
import { loadavg } from "node:os";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { StallWatch } from "./torture/stall-watch.ts";
import { StoreCluster } from "./torture/store-cluster.ts";
import { openMember } from "./torture/torture-client.ts";

const BETWEEN_WRITES_MS = 100;
const REPORT_MS = 60_000;
const OF_ELECTIONS = /has been silent|leads in term|no leader|behind those of a majority/;

/** Writes through each member in turn, prints a line a minute, and resolves with the count of elections. */
async function watch(cluster: StoreCluster, minutes: number, signal: AbortSignal): Promise<number> {
  const kvs = cluster.current.map(openMember);
  const firstTerm = cluster.leader.ledTerm;
  const counts = { writes: 0, failed: 0, elections: 0 };
  for (let minute = 1; minute <= minutes && !signal.aborted; minute++) {
    const stalls = new StallWatch();
    const begunAt = performance.now();
    while (performance.now() - begunAt < REPORT_MS && !signal.aborted) {
      const request = { key: Buffer.from(`calm/${counts.writes % 100}`), value: Buffer.alloc(256) };
      await kvs[counts.writes++ % kvs.length]!.put(request).catch(() => counts.failed++);
      await pause(BETWEEN_WRITES_MS);
    }
    stalls.stop();
    for (const { lines, options } of cluster.current)
      for (const { at, text } of lines)
        if (at >= begunAt && OF_ELECTIONS.test(text)) process.stderr.write(`${options.name}: ${text}\n`);
    counts.elections = cluster.leader.ledTerm - firstTerm;
    const longestStallMs = Math.round(Math.max(0, ...stalls.stalls.map(({ ms }) => ms)));
    process.stdout.write(`${JSON.stringify({ minute, ...counts, load: loadavg()[0], longestStallMs })}\n`);
  }
  await Promise.all(kvs.map((kv) => kv.close()));
  return counts.elections;
}

const { values } = parseArgs({ options: { minutes: { type: "string", default: "60" } } });
if (!/^[1-9]\d*$/.test(values.minutes)) {
  process.stderr.write(`--minutes: ${JSON.stringify(values.minutes)} is not a whole number above 0\n`);
  process.exit(2);
}
const stop = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => stop.abort());
const cluster = await StoreCluster.start({ members: 3, network: "auto", withDisks: false });
cluster.onFailure = (text) => {
  process.stderr.write(`${text}\n`);
  stop.abort();
};
try {
  const elections = await watch(cluster, Number(values.minutes), stop.signal);
  process.exitCode = elections > 0 ? 1 : stop.signal.aborted ? 2 : 0;
} finally {
  await cluster.stop();
}
