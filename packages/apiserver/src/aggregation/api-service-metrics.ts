/**
 * kube-apiserver's APIService metrics. All processes of a member see the same state, so the maximum is
 * reported.
 */
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { ApiServices } from "./api-services.ts";

/** Starts collecting the metrics. */
export function measureApiServices(registry: MetricsRegistry, services: ApiServices): void {
  const name = "aggregator_unavailable_apiservice";
  const help = "Gauge of APIServices which are marked as unavailable broken down by APIService name.";
  registry.collect({ name, help, type: "gauge", aggregator: "max" }, () =>
    [...services.availability()].map(([name, isUp]) => ({ labels: { name }, value: isUp ? 0 : 1 })),
  );
  const failures = registry.counter(
    `${name}_total`,
    "Counter of APIServices which are marked as unavailable broken down by APIService name and reason.",
    "max",
  );
  services.onChange((name, before, now) => {
    if (before?.isAvailable && now?.isAvailable === false)
      failures.child({ name, reason: now.reason }).value++;
  });
}
