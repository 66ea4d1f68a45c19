/**
 * kube-apiserver's APIService metrics. All processes of a member see the same state, so the maximum is
 * reported.
 */
import { Counter, Gauge, type Registry } from "prom-client";
import type { ApiServices } from "./api-services.ts";

/** Starts collecting the metrics. */
export function measureApiServices(registry: Registry, services: ApiServices): void {
  const common = { registers: [registry], aggregator: "max" as const };
  new Gauge({
    ...common,
    name: "aggregator_unavailable_apiservice",
    help: "Gauge of APIServices which are marked as unavailable broken down by APIService name.",
    labelNames: ["name"],
    collect() {
      this.reset();
      for (const [name, isAvailable] of services.availability()) this.set({ name }, isAvailable ? 0 : 1);
    },
  });
  const failures = new Counter({
    ...common,
    name: "aggregator_unavailable_apiservice_total",
    help: "Counter of APIServices which are marked as unavailable broken down by APIService name and reason.",
    labelNames: ["name", "reason"],
  });
  services.onChange((name, before, now) => {
    if (before?.isAvailable && now?.isAvailable === false) failures.inc({ name, reason: now.reason });
  });
}
