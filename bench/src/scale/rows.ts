/** `npm run scale -- rows`: server CPU per operation, of Quorate and of kube-apiserver with etcd in turn. */
import { usageOf } from "../process-tree.ts";
import { markdownTable, maybeShown, shown } from "../report/markdown-table.ts";
import type { Target } from "../target.ts";
import { POD_START_ROWS, ROWS, type Row } from "./row-table.ts";
import type { Outcome, ScaleClient, ScaleRun } from "./scale-run.ts";

/** Of the pods, the share that changes before each round of a list. */
const CHANGED_SHARE = 0.02;

interface RowCost {
  readonly operations: number;
  readonly cpuMsPerOperation: number;
  readonly operationsPerSecond: number;
  readonly listBytes: number;
  readonly retries: number;
  readonly verifiedEvents: number;
  readonly residentBytes: number;
}

async function verified(client: ScaleClient, work: string, count: number) {
  const result = await client.run({ work, count });
  const { length, 0: first } = result.wrongWatchers;
  if (length > 0) throw new Error(`${work}: ${length} watchers got wrong events, the first at ${first}`);
  return result;
}

async function measureRow(run: ScaleRun, target: Target, client: ScaleClient, row: Row): Promise<RowCost> {
  const { pods, rounds } = run.options;
  const count = row.count(run.options);
  const results: Awaited<ReturnType<typeof verified>>[] = [];
  for (let round = 0; round < (row.isList ? rounds : 1); round++) {
    if (row.isList) await verified(client, "change", Math.ceil(pods * CHANGED_SHARE));
    results.push(await run.profiled(row.name, () => verified(client, row.name, count)));
  }
  const total = (key: "cpuMs" | "seconds" | "bytes" | "retries" | "events") =>
    results.reduce((sum, result) => sum + result[key], 0);
  const operations = count * results.length;
  return {
    operations,
    cpuMsPerOperation: total("cpuMs") / operations,
    operationsPerSecond: operations / total("seconds"),
    listBytes: total("bytes") / operations,
    retries: total("retries"),
    verifiedEvents: total("events"),
    residentBytes: usageOf(target.pids).residentBytes,
  };
}

async function measureSide(run: ScaleRun, target: Target): Promise<Map<Row, RowCost>> {
  const { only, pods } = run.options;
  const isWanted = (row: Row) => only.includes(row.name);
  const measuresStart = POD_START_ROWS.some(isWanted);
  const client = run.client(target);
  await client.run({ work: "register" });
  if (!measuresStart) await client.run({ work: "fill", count: pods });
  await client.run({ work: "connect" });
  const costs = new Map<Row, RowCost>();
  const isNeeded = (row: Row) =>
    (measuresStart && POD_START_ROWS.includes(row)) ||
    ROWS.some((other) => isWanted(other) && other.needs === row.name);
  for (const row of ROWS.slice(0, ROWS.findLastIndex(isWanted) + 1)) {
    if (isWanted(row)) {
      const cost = await measureRow(run, target, client, row);
      costs.set(row, cost);
      run.note(`${target.name}: ${row.name} ${shown(cost.cpuMsPerOperation)} ms`);
    } else if (isNeeded(row)) await verified(client, row.name, row.count(run.options));
  }
  client.close();
  await target.stop();
  return costs;
}

/** Fails on wrong events and wrong lists; a ratio below its target is marked and is no failure. */
export async function runRows(run: ScaleRun): Promise<Outcome> {
  const ours = await measureSide(run, await run.startQuorate(1));
  await run.saveProfiles();
  const theirs = run.options.withPeer ? await measureSide(run, await run.startPeer()) : undefined;
  const figures = [...ours].map(([row, quorate]) => {
    const peer = theirs?.get(row);
    // CPU time has a resolution of 10 ms: a tiny row can read 0.
    const ratio =
      peer && quorate.cpuMsPerOperation > 0 ? peer.cpuMsPerOperation / quorate.cpuMsPerOperation : undefined;
    return { row: row.name, title: row.title, target: row.target, ratio, quorate, peer };
  });
  const head = ["work", "operations", "Quorate, CPU ms", "a second", "MB"];
  const peerHead = ["kube-apiserver + etcd, CPU ms", "a second", "MB", "ratio", "target"];
  const cells = (cost: RowCost) =>
    [cost.cpuMsPerOperation, cost.operationsPerSecond, cost.residentBytes / 1e6].map((value) => shown(value));
  const lines = figures.map(({ title, target, ratio, quorate, peer }) => {
    const goal = target ? `${target}${ratio !== undefined && ratio < target ? ", missed" : ""}` : "";
    const compared = peer ? [...cells(peer), maybeShown(ratio), goal] : [];
    return [title, String(quorate.operations), ...cells(quorate), ...compared];
  });
  return { text: markdownTable(theirs ? [...head, ...peerHead] : head, lines), figures, missed: [] };
}
