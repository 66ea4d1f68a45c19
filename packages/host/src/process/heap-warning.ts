/**
 * Warns before V8's heap limit ends the process. Node derives the limit from the memory of the machine or
 * container, and it can't be raised once the process runs.
 */
import { constants, type NodeGCPerformanceDetail, PerformanceObserver } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";

/** Above this share V8 has so little room that it collects ever more often. */
const WARNING_SHARE = 0.7;
const WARN_EVERY_MS = 600_000;

/** The warning for a heap that has just been collected; undefined while it has room. */
function findHeapWarning(usedBytes: number, limitBytes: number): string | undefined {
  if (usedBytes < limitBytes * WARNING_SHARE) return undefined;
  const [used, limit] = [Math.round(usedBytes / 2 ** 20), Math.round(limitBytes / 2 ** 20)];
  return (
    `the JavaScript heap holds ${used} MiB of its limit of ${limit} MiB, at which the process ends: ` +
    `restart it with NODE_OPTIONS=--max-old-space-size=${2 * limit}`
  );
}

/** Checks this thread's heap after each full garbage collection. */
export function warnOfFullHeap(warn: (message: string) => void): void {
  let warnedAt = Number.NEGATIVE_INFINITY;
  const isFull = (entry: unknown) =>
    (entry as { detail: NodeGCPerformanceDetail }).detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR;
  new PerformanceObserver((list) => {
    if (!list.getEntries().some(isFull) || performance.now() - warnedAt < WARN_EVERY_MS) return;
    const { used_heap_size, heap_size_limit } = getHeapStatistics();
    const warning = findHeapWarning(used_heap_size, heap_size_limit);
    if (warning === undefined) return;
    warnedAt = performance.now();
    warn(warning);
  }).observe({ entryTypes: ["gc"] });
}
