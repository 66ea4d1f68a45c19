/**
 * Reports requests for deprecated APIs where operators look before an upgrade: in the metric
 * `apiserver_requested_deprecated_apis` and in two audit annotations.
 */
import type { MeteredFamily, Tally } from "@quorate/metrics";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { ResourceTable } from "@quorate/schema";
import type { Exchange } from "../exchange.ts";

/** `warning` is absent if the resource is not served. */
export type OutdatedApiObserver = (
  api: { readonly group: string; readonly version: string; readonly resource: string },
  userAgent: string,
  warning?: string,
) => void;

/** The deprecated APIs that the clients of one server have requested. */
export class DeprecatedApis {
  readonly #requested: MeteredFamily<Tally>;
  /** The release that removes a resource, by the subresources that are in the metric already. */
  #reported = new WeakMap<ResourceTable, Map<string, string>>();
  readonly #observe: OutdatedApiObserver | undefined;

  constructor(registry: MetricsRegistry, observe?: OutdatedApiObserver) {
    this.#observe = observe;
    this.#requested = registry.gauge(
      "apiserver_requested_deprecated_apis",
      "1 for each deprecated API that has been requested, with the release that removes it",
      "max",
    );
  }

  /** `resource` has a deprecation warning, and the request has a route. */
  requested(exchange: Exchange, resource: ResourceTable): void {
    const { subresource } = exchange.info;
    const removed = this.#reported.get(resource)?.get(subresource) ?? this.#report(resource, subresource);
    exchange.audit?.annotate("k8s.io/deprecated", "true");
    if (removed !== "") exchange.audit?.annotate("k8s.io/removed-release", removed);
    this.#observe?.(resource, exchange.headers["user-agent"] ?? "", resource.deprecation);
  }

  /** The request names a resource that the server does not have in that version. */
  notServed({ info, headers }: Exchange): void {
    this.#observe?.(info, headers["user-agent"] ?? "");
  }

  /** Forgets what was requested, for `DELETE /metrics`. */
  reset(): void {
    this.#requested.reset?.();
    this.#reported = new WeakMap();
  }

  #report(table: ResourceTable, subresource: string): string {
    const { group, version, resource, customKind, deprecation = "" } = table;
    // The warning of a custom resource is its author's text.
    const removed = customKind ? "" : (/unavailable in v(\d+\.\d+)\+/.exec(deprecation)?.[1] ?? "");
    this.#requested.child({ group, version, resource, subresource, removed_release: removed }).value = 1;
    this.#reported.set(table, (this.#reported.get(table) ?? new Map()).set(subresource, removed));
    return removed;
  }
}
