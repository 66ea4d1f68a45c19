/** Watch metrics: events, bytes and the latency of watch lists. Series are cached by resource. */

import type { Distribution, MeteredFamily, Tally } from "@quorate/metrics";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { ResourceTable } from "@quorate/schema";
import { SLI_BOUNDS } from "./request-metrics.ts";

const SIZE_BOUNDS = [1024, 2048, 4096, 8192, 16384, 32768, 65536, 131072];

/** The watch metrics of one resource. */
export class ResourceWatchMetrics {
  readonly #events: Tally;
  readonly #sizes: Distribution;

  constructor(events: Tally, sizes: Distribution) {
    this.#events = events;
    this.#sizes = sizes;
  }

  /** `bytes` is the sum over all `events`. */
  sent(events: number, bytes: number): void {
    this.#events.value += events;
    this.#sizes.observe(bytes / events, events);
  }
}

/** Counts what the watches of one server send. */
export class WatchMetrics {
  readonly #events: MeteredFamily<Tally>;
  readonly #sizes: MeteredFamily<Distribution>;
  readonly #lists: MeteredFamily<Distribution>;
  readonly #children = new WeakMap<ResourceTable, ResourceWatchMetrics>();

  constructor(registry: MetricsRegistry) {
    this.#events = registry.counter("apiserver_watch_events_total", "Number of events sent in watch clients");
    this.#sizes = registry.histogram(
      "apiserver_watch_events_sizes",
      "Watch event size distribution in bytes",
      SIZE_BOUNDS,
    );
    this.#lists = registry.histogram(
      "apiserver_watch_list_duration_seconds",
      "Seconds from the arrival of a watch list request until its initial events are sent",
      [...SLI_BOUNDS, 90, 120, 180, 300],
    );
  }

  /** A watch list has sent its initial events. */
  listed({ group, version, resource }: ResourceTable, scope: string, seconds: number): void {
    this.#lists.child({ group, version, resource, scope }).observe(seconds);
  }

  of(resource: ResourceTable): ResourceWatchMetrics {
    let children = this.#children.get(resource);
    if (children === undefined) {
      const { group, version, resource: name } = resource;
      const labels = { group, version, resource: name };
      children = new ResourceWatchMetrics(this.#events.child(labels), this.#sizes.child(labels));
      this.#children.set(resource, children);
    }
    return children;
  }
}
