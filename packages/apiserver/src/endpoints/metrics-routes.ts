/**
 * `/metrics`: Prometheus text, ours first, then the host's. `/metrics/slis`: the results of health checks.
 * Both are those of all processes that serve the port, and DELETE resets them in all.
 */
import { type Log, messageOf } from "@quorate/base";
import { filterMetrics } from "@quorate/metrics";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { ApiServerOptions } from "../api-server-options.ts";
import type { MetricsSet } from "../diagnostics/diagnostics-settings.ts";
import { PLAIN_TEXT } from "../response/page-not-found.ts";
import type { Routes } from "./fixed-routes.ts";

const CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";
const PATHS: Readonly<Record<MetricsSet, string>> = { metrics: "/metrics", slis: "/metrics/slis" };

/** The sources of the metrics. */
export interface MetricsSources
  extends Pick<ApiServerOptions, "extraMetrics" | "collectMetrics" | "diagnostics"> {
  /** Of this process. */
  readonly registries: Readonly<Record<MetricsSet, MetricsRegistry>>;
  readonly reset: (set: MetricsSet) => void | Promise<void>;
  readonly log: Log;
}

/** Adds the routes. If the host's metrics, or those of all processes, fail, ours are served alone. */
export function addMetrics(router: Routes, sources: MetricsSources): void {
  const { registries, reset, log, extraMetrics, collectMetrics } = sources;
  const { isProfiling = true, metricsFilter } = sources.diagnostics ?? {};
  const orNothing = async (text: Promise<string> | undefined): Promise<string> => {
    try {
      return (await text) ?? "";
    } catch (error) {
      // Partial metrics are better than none.
      log("warn", "the host's metrics are unavailable", { error: messageOf(error) });
      return "";
    }
  };
  const ownText = async (set: MetricsSet) =>
    (await registries[set].metrics()) + (set === "metrics" ? await orNothing(extraMetrics?.()) : "");
  for (const set of ["metrics", "slis"] as const) {
    router.get(PATHS[set], async (ctx) => {
      const text = (await orNothing(collectMetrics?.(set))) || (await ownText(set));
      ctx.set("content-type", CONTENT_TYPE);
      ctx.body = metricsFilter ? filterMetrics(text, metricsFilter) : text;
    });
    if (!isProfiling) continue;
    router.delete(PATHS[set], async (ctx) => {
      await reset(set);
      ctx.set("content-type", PLAIN_TEXT);
      ctx.body = "metrics reset\n";
    });
  }
}
