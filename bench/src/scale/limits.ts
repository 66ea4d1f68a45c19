/** Figures with their limits, and the figures that several commands take from a steady load. */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { markdownTable, maybeShown, shown } from "../report/markdown-table.ts";
import { type Percentiles, percentilesOf } from "../statistics.ts";
import type { Outcome, SteadyResult } from "./scale-run.ts";

/** A kubelet renews its lease every 10 s: a renewal that takes longer has missed the next. */
const LEASE_PERIOD_MS = 10_000;

/** A measured value, which may be at most `limit`. */
export interface Figure {
  readonly name: string;
  readonly value: number;
  readonly limit?: number;
}

/** The figures as a table; those above their limits are missed. */
export function judged(figures: readonly Figure[]): Outcome {
  const isMissed = ({ value, limit }: Figure) => limit !== undefined && !(value <= limit);
  const rows = figures.map((figure) => [
    figure.name,
    shown(figure.value),
    maybeShown(figure.limit) + (isMissed(figure) ? ", missed" : ""),
  ]);
  const missed = figures.filter(isMissed).map(({ name }) => name);
  return { text: markdownTable(["figure", "value", "limit"], rows), figures, missed };
}

/** Of the latencies of several kinds together. */
export function latencyOf(...kinds: (readonly number[])[]): Percentiles {
  return percentilesOf(Float64Array.from(kinds.flat()));
}

/** What must hold under any steady load. `note` is told about the first wrong watchers. */
export function correctnessFigures(results: readonly SteadyResult[], note: (line: string) => void): Figure[] {
  const wrong = results.at(-1)?.wrongWatchers ?? [];
  for (const line of wrong.slice(0, 5)) note(line);
  const late = results.flatMap(({ leases }) => leases.filter((ms) => ms > LEASE_PERIOD_MS));
  return [
    { name: "missed lease renewals", value: late.length, limit: 0 },
    { name: "watchers with wrong events", value: wrong.length, limit: 0 },
    { name: "events checked", value: results.reduce((sum, { events }) => sum + events, 0) },
    { name: "repeated requests", value: results.reduce((sum, { retries }) => sum + retries, 0) },
  ];
}

/** What the files of the first member's data directory take on disk. */
export async function diskBytes(targetDirectory: string): Promise<number> {
  const directory = join(targetDirectory, "m0");
  let blocks = 0;
  // Compaction removes files meanwhile.
  for (const file of await readdir(directory, { recursive: true }))
    blocks += (await stat(join(directory, file)).catch(() => undefined))?.blocks ?? 0;
  return blocks * 512;
}
