/** What came out of each health check when a probe asked for it, as levels are measured: `/metrics/slis`. */
import { MetricsRegistry } from "@quorate/metrics/registry";
import type { HealthProbe } from "../api-server-options.ts";

/** The newest outcome of each check, and how often each outcome was seen. */
export class HealthMetrics {
  /** Apart from the server's other metrics, as in the reference: it is scraped more often. */
  readonly registry = new MetricsRegistry();
  readonly #newest = this.registry.gauge(
    "kubernetes_healthcheck",
    "[STABLE] This metric records the result of a single healthcheck.",
  );
  readonly #outcomes = this.registry.counter(
    "kubernetes_healthchecks_total",
    "[STABLE] This metric records the results of all healthcheck.",
  );

  /** One check of a whole probe; checks that are asked for alone or left out do not count. */
  observe(name: string, type: HealthProbe, isOk: boolean): void {
    this.#newest.child({ name, type }).value = Number(isOk);
    this.#outcomes.child({ name, type, status: isOk ? "success" : "error" }).value++;
  }
}
