/**
 * Metrics of the process, made once however many servers it runs: their observers and timers never end, and
 * would keep each stopped server in memory.
 */
import { collectDefaultMetrics, Registry } from "prom-client";

let shared: Registry | undefined;

/** They stand in `registry` too from now on. */
export function addProcessMetrics(registry: Registry): void {
  if (shared === undefined) {
    shared = new Registry();
    collectDefaultMetrics({ register: shared });
  }
  for (const { name } of shared.getMetricsAsArray()) registry.registerMetric(shared.getSingleMetric(name)!);
}
