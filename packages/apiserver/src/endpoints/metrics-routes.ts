/**
 * `/metrics`: Prometheus text, ours first, then the host's; or that of all processes of this server.
 * `/metrics/slis`: the health check results of this process.
 */
import { type Log, messageOf } from "@quorate/base";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { ApiServerOptions } from "../api-server-options.ts";
import type { HealthMetrics } from "../metrics/health-metrics.ts";
import type { Routes } from "./fixed-routes.ts";

const CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

/** The sources of the metrics. */
export interface MetricsSources extends Pick<ApiServerOptions, "extraMetrics" | "collectMetrics"> {
  readonly registry: MetricsRegistry;
  /** A separate registry. */
  readonly levels: HealthMetrics;
  readonly log: Log;
}

/** Adds both routes. If the host's metrics, or those of all processes, fail, ours are served alone. */
export function addMetrics(router: Routes, sources: MetricsSources): void {
  const { registry, levels, log, extraMetrics, collectMetrics } = sources;
  const textOf = async (give: (() => Promise<string>) | undefined): Promise<string> => {
    try {
      return (await give?.()) ?? "";
    } catch (error) {
      // Partial metrics are better than none.
      log("warn", "the host's metrics are unavailable", { error: messageOf(error) });
      return "";
    }
  };
  router.get("/metrics", async (ctx) => {
    const collected = await textOf(collectMetrics);
    ctx.set("content-type", CONTENT_TYPE);
    ctx.body = collected || (await registry.metrics()) + (await textOf(extraMetrics));
  });
  router.get("/metrics/slis", async (ctx) => {
    ctx.set("content-type", CONTENT_TYPE);
    ctx.body = await levels.registry.metrics();
  });
}
