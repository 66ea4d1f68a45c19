/** The `workqueue_*` metrics of the built-in controllers, with client-go's labels and buckets. */
import type { WorkQueueMetrics, WorkQueueState } from "@quorate/client/work-queue";
import type { MetricsRegistry } from "@quorate/metrics/registry";

/** Compat: Go computes two of them with a rounding error, and `le` is matched as a string. */
const BOUNDS = [1e-8, 1e-7, 1e-6, 9.999999999999999e-6, 9.999999999999999e-5, 0.001, 0.01, 0.1, 1, 10];

const GAUGES: readonly (readonly [name: string, help: string, of: (state: WorkQueueState) => number])[] = [
  ["workqueue_depth", "Keys that wait in a controller's work queue", ({ depth }) => depth],
  [
    "workqueue_unfinished_work_seconds",
    "Seconds spent so far on all keys that are being processed",
    ({ runningSeconds }) => runningSeconds.reduce((sum, seconds) => sum + seconds, 0),
  ],
  [
    "workqueue_longest_running_processor_seconds",
    "Seconds spent so far on the oldest key that is being processed",
    ({ runningSeconds }) => Math.max(0, ...runningSeconds),
  ],
];
const IDLE: WorkQueueState = { depth: 0, runningSeconds: [] };

/** Registers the metrics; the result returns those of the queue with a name. */
export function measureWorkQueues(registry: MetricsRegistry): (name: string) => WorkQueueMetrics {
  const adds = registry.counter("workqueue_adds_total", "Keys added to a controller's work queue");
  const retries = registry.counter("workqueue_retries_total", "Keys that failed and were queued again");
  const waits = registry.histogram("workqueue_queue_duration_seconds", "Seconds that keys waited", BOUNDS);
  const works = registry.histogram("workqueue_work_duration_seconds", "Seconds to process a key", BOUNDS);
  const states = new Map<string, () => WorkQueueState>();
  for (const [name, help, of] of GAUGES) {
    registry.collect({ name, help, type: "gauge" }, () =>
      Array.from(states, ([queue, state]) => ({ labels: { name: queue }, value: of(state()) })),
    );
  }
  return (name) => {
    const [added, retried] = [adds.child({ name }), retries.child({ name })];
    const [waited, worked] = [waits.child({ name }), works.child({ name })];
    return {
      opened: (state) => void states.set(name, state),
      stopped: () => void states.set(name, () => IDLE),
      added: () => void added.value++,
      retried: () => void retried.value++,
      began: (seconds) => waited.observe(seconds),
      ended: (seconds) => worked.observe(seconds),
    };
  };
}
