/** The metrics of a member whose API is served by several processes: their sums, and per-worker figures. */
import type { MetricsSet } from "@quorate/apiserver";
import { type MetricsSnapshot, mergeMetrics } from "@quorate/metrics/merge";
import { familiesText } from "@quorate/metrics/registry";
import type { ApiWorkerProcess } from "./api-worker-process.ts";
import type { WorkerReport } from "./worker-messages.ts";

/** A worker, and its report, which is absent while it is down or slow. */
export interface ReportedWorker {
  readonly worker: Pick<ApiWorkerProcess, "number" | "restarts" | "counts">;
  readonly report: WorkerReport | undefined;
}

type Row = readonly [
  name: string,
  type: "gauge" | "counter",
  help: string,
  of: (reported: ReportedWorker) => number | undefined,
];

/** What a worker adds to one set of the member's metrics. */
export function snapshotsOf({ worker, report }: ReportedWorker, set: MetricsSet): MetricsSnapshot[] {
  return worker.counts[set].snapshots(report !== undefined);
}

function sumOf(reported: ReportedWorker, name: string): number | undefined {
  const metrics = snapshotsOf(reported, "metrics")
    .flat()
    .filter((one) => one.name === name);
  if (metrics.length === 0) return undefined;
  return metrics.flatMap(({ values }) => values).reduce((sum, { value }) => sum + value, 0);
}

const ROWS: readonly Row[] = [
  ["quorate_api_worker_up", "gauge", "Whether the API worker is serving.", ({ report }) => (report ? 1 : 0)],
  [
    "quorate_api_worker_restarts_total",
    "counter",
    "Number of restarts of the API worker.",
    ({ worker }) => worker.restarts,
  ],
  [
    "quorate_api_worker_requests_total",
    "counter",
    "Number of requests that the API worker has served.",
    (reported) => sumOf(reported, "apiserver_request_total"),
  ],
  [
    "quorate_api_worker_cpu_seconds_total",
    "counter",
    "CPU seconds of the worker.",
    (reported) => sumOf(reported, "process_cpu_seconds_total"),
  ],
];

/** Prometheus text. `own` is of the process that holds the replica. */
export async function collectedMetrics(
  own: MetricsSnapshot,
  workers: readonly ReportedWorker[],
): Promise<string> {
  const snapshots = workers.flatMap((reported) => snapshotsOf(reported, "metrics"));
  const families = ROWS.map(([name, type, help, of]) => {
    const values = workers.flatMap((reported) => {
      const value = of(reported);
      return value === undefined ? [] : [{ labels: { worker: reported.worker.number }, value }];
    });
    return { name, type, help, values };
  });
  return (await mergeMetrics([own, ...snapshots])) + (await familiesText(families));
}
