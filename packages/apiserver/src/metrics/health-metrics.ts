/** The results of health checks as service level indicators (SLIs): `/metrics/slis`. */
import { MetricsRegistry } from "@quorate/metrics/registry";
import type { HealthProbe } from "../api-server-options.ts";

/** The newest outcome of each check, and how often each outcome was seen. */
export class HealthMetrics {
  /** Separate from the server's other metrics, as in kube-apiserver: it is scraped more often. */
  readonly registry = new MetricsRegistry();
  readonly #newest = this.registry.gauge(
    "kubernetes_healthcheck",
    "[STABLE] This metric records the result of a single healthcheck.",
    "min",
  );
  readonly #outcomes = this.registry.counter(
    "kubernetes_healthchecks_total",
    "[STABLE] This metric records the results of all healthcheck.",
  );

  /** Records one check of a probe; checks that are requested individually or excluded do not count. */
  observe(name: string, type: HealthProbe, isOk: boolean): void {
    this.#newest.child({ name, type }).value = Number(isOk);
    this.#outcomes.child({ name, type, status: isOk ? "success" : "error" }).value++;
  }
}
