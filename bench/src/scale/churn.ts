/** `npm run scale -- churn`: whether memory, disk use and p99 creep while pods are replaced for an hour. */
import { MemorySampler } from "../memory-sampler.ts";
import { markdownTable, shown } from "../report/markdown-table.ts";
import { median } from "../statistics.ts";
import { correctnessFigures, diskBytes, type Figure, judged, latencyOf } from "./limits.ts";
import type { Outcome, ScaleRun, SteadyResult } from "./scale-run.ts";

const BASELINE_MINUTE = 10;
/** Garbage collection and compaction go in cycles of up to five minutes; so long is each compared window. */
const WINDOW_MINUTES = 5;
/** With the default of an hour, Events would pile up for the whole run, which is no creep. */
const EVENT_TTL = "--event-ttl=2m";
const GROWTH_MAX = 1.15;
const P99_GROWTH_MAX = 1.5;
/** A p99 of a few milliseconds varies by more than any factor allows. */
const P99_NOISE_MS = 10;

/** The figures of the interval that ends at `minute`. */
export interface ChurnInterval {
  readonly minute: number;
  readonly memoryMb: number;
  readonly diskMb: number;
  readonly p99Ms: number;
}

/** The end against the tenth minute; in a run under 20 minutes, against its middle. */
export function creepFigures(intervals: readonly ChurnInterval[]): Figure[] {
  const last = intervals.at(-1)!.minute;
  const baseline = intervals.findLast(({ minute }) => minute <= Math.min(BASELINE_MINUTE, last / 2));
  const early = (baseline ?? intervals[0]!).minute;
  const width = Math.min(WINDOW_MINUTES, early / 2);
  const compared = (name: string, key: keyof ChurnInterval, limitOf: (before: number) => number) => {
    const upTo = (end: number) =>
      median(intervals.filter(({ minute }) => minute > end - width && minute <= end).map((one) => one[key]));
    return [
      { name: `${name} at minute ${shown(early)}`, value: upTo(early) },
      { name: `${name} at the end`, value: upTo(last), limit: limitOf(upTo(early)) },
    ];
  };
  return [
    ...compared("peak RSS (MB)", "memoryMb", (before) => before * GROWTH_MAX),
    ...compared("disk (MB)", "diskMb", (before) => before * GROWTH_MAX),
    ...compared("p99 (ms)", "p99Ms", (before) => Math.max(before * P99_GROWTH_MAX, before + P99_NOISE_MS)),
  ];
}

/** Fails when a figure has crept. */
export async function runChurn(run: ScaleRun): Promise<Outcome> {
  const { minutes, seconds } = run.options;
  const count = Math.floor((minutes * 60) / seconds);
  if (count < 2) throw new Error(`--minutes ${minutes} must hold two intervals of --seconds ${seconds}`);
  const target = await run.startFilled(1, [EVENT_TTL]);
  const client = await run.connect(target);
  const results: SteadyResult[] = [];
  const intervals: ChurnInterval[] = [];
  while (intervals.length < count) {
    const memory = new MemorySampler(target.pids, 2_000);
    const steady = await run.steady(client).finally(() => memory.stop());
    results.push(steady);
    intervals.push({
      minute: (results.length * seconds) / 60,
      memoryMb: Math.round(memory.peakBytes / 1e6),
      diskMb: Math.round((await diskBytes(target.dataDirectory)) / 1e6),
      p99Ms: latencyOf(steady.writes, steady.leases, steady.gets).p99,
    });
    run.note(JSON.stringify(intervals.at(-1)));
  }
  const { text, figures, missed } = judged([
    ...creepFigures(intervals),
    ...correctnessFigures(results, run.note),
  ]);
  const rows = intervals.map((interval) => Object.values(interval).map((value) => shown(value)));
  const table = markdownTable(["minute", "peak RSS, MB", "disk, MB", "p99, ms"], rows);
  return { text: `${table}\n\n${text}`, figures: { intervals, figures }, missed };
}
