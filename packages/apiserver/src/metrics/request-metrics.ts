/**
 * Request metrics under kube-apiserver's names: total by code, duration, SLI duration, response size,
 * terminations, in flight and long-running. Series are looked up once for each kind of request and cached.
 */
import type { Clock } from "@quorate/base";
import type { Distribution, MeteredFamily, Tally } from "@quorate/metrics";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { Exchange } from "../exchange.ts";
import { isLongRunning, isReading } from "../request/request-info.ts";
import {
  dryRunOf,
  isServedResource,
  labelsOf,
  pathLabelOf,
  type RequestLabels,
  scopeOf,
  verbOf,
} from "./request-labels.ts";

/** The buckets of kube-apiserver's latency SLIs, in seconds. */
export const SLI_BOUNDS = [
  0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60,
];
/** The buckets of kube-apiserver's request latencies, in seconds. */
export const DURATION_BOUNDS = [0.005, 0.025, ...SLI_BOUNDS];
const SIZE_BOUNDS = [1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9];
/** Bound: cached label sets for one resource. */
const KINDS_MAX = 100;
/** The cache key of requests that name no served resource. */
const NO_RESOURCE = {};

interface RequestChildren {
  readonly dryRun: string;
  readonly labels: RequestLabels;
  readonly byCode: Map<number, Tally>;
  readonly terminatedByCode: Map<number, Tally>;
  readonly duration: Distribution;
  /** Absent for dry runs. */
  readonly sli: Distribution | undefined;
  /** Only for GET and LIST. */
  readonly size: Distribution | undefined;
  /** Only for long-running requests. */
  open: Tally | undefined;
}

/** Counts the requests of one server. */
export class RequestMetrics {
  readonly #clock: Clock;
  readonly #total: MeteredFamily<Tally>;
  readonly #terminations: MeteredFamily<Tally>;
  readonly #duration: MeteredFamily<Distribution>;
  readonly #sli: MeteredFamily<Distribution>;
  readonly #sizes: MeteredFamily<Distribution>;
  readonly #longRunning: MeteredFamily<Tally>;
  readonly #reading: Tally;
  readonly #mutating: Tally;
  /** By resource. */
  readonly #kinds = new WeakMap<object, RequestChildren[]>();

  constructor(registry: MetricsRegistry, clock: Clock) {
    this.#clock = clock;
    this.#total = registry.counter(
      "apiserver_request_total",
      "Counter of apiserver requests by verb, resource, scope and HTTP response code",
    );
    this.#terminations = registry.counter(
      "apiserver_request_terminations_total",
      "Requests that the server ended to protect itself: 429 under overload, 504 at the timeout",
    );
    this.#duration = registry.histogram(
      "apiserver_request_duration_seconds",
      "Response latency distribution in seconds by verb, resource and scope",
      DURATION_BOUNDS,
    );
    this.#sli = registry.histogram(
      "apiserver_request_sli_duration_seconds",
      "Response latency in seconds without admission webhooks and APF queues; dry runs are not counted",
      SLI_BOUNDS,
    );
    this.#sizes = registry.histogram(
      "apiserver_response_sizes",
      "Response size distribution in bytes of GET and LIST requests, by resource and scope",
      SIZE_BOUNDS,
    );
    this.#longRunning = registry.gauge(
      "apiserver_longrunning_requests",
      "Gauge of all active long-running apiserver requests by verb, resource and scope",
    );
    const inFlight = registry.gauge(
      "apiserver_current_inflight_requests",
      "Number of requests in flight by request kind",
    );
    this.#reading = inFlight.child({ request_kind: "readOnly" });
    this.#mutating = inFlight.child({ request_kind: "mutating" });
  }

  /** Called once the request's RequestInfo is parsed. */
  began(exchange: Exchange): void {
    if (!isLongRunning(exchange.info)) {
      this.#inFlight(exchange).value++;
      return;
    }
    const children = this.#childrenOf(exchange);
    children.open ??= this.#longRunning.child(children.labels);
    children.open.value++;
    // Its resource, and so its labels, may be found only later.
    exchange.openGauge = children.open;
  }

  ended(exchange: Exchange): void {
    const { timing } = exchange;
    const children = this.#childrenOf(exchange);
    const { labels, dryRun, byCode, terminatedByCode } = children;
    (exchange.openGauge ?? this.#inFlight(exchange)).value--;
    const code = Math.max(exchange.statusCode, 0);
    let total = byCode.get(code);
    if (total === undefined) {
      total = this.#total.child({ ...labels, dry_run: dryRun, code: String(code) });
      byCode.set(code, total);
    }
    total.value++;
    if (exchange.terminatedWith !== 0) {
      const status = exchange.terminatedWith;
      if (!terminatedByCode.has(status)) {
        terminatedByCode.set(status, this.#terminations.child({ ...labels, code: String(status) }));
      }
      terminatedByCode.get(status)!.value++;
    }
    const ms = this.#clock.now() - timing.startedAt;
    children.duration.observe(ms / 1000);
    children.sli?.observe(Math.max(0, ms - (timing.queueUs + timing.webhooksUs) / 1000) / 1000);
    children.size?.observe(exchange.bytesSent);
  }

  #inFlight(exchange: Exchange): Tally {
    return isReading(exchange.info) ? this.#reading : this.#mutating;
  }

  #childrenOf(exchange: Exchange): RequestChildren {
    const isServed = isServedResource(exchange);
    const verb = verbOf(exchange);
    const dryRun = dryRunOf(exchange);
    const scope = isServed ? scopeOf(exchange) : "";
    const subresource = isServed ? exchange.info.subresource : pathLabelOf(exchange);
    const owner = isServed ? exchange.resource! : NO_RESOURCE;
    const kinds = this.#kinds.get(owner) ?? [];
    for (const kind of kinds) {
      const { labels } = kind;
      if (labels.verb !== verb || kind.dryRun !== dryRun) continue;
      if (labels.scope === scope && labels.subresource === subresource) return kind;
    }
    const labels = labelsOf(exchange);
    const children: RequestChildren = {
      dryRun,
      labels,
      byCode: new Map(),
      terminatedByCode: new Map(),
      duration: this.#duration.child({ ...labels, dry_run: dryRun }),
      sli: dryRun === "" ? this.#sli.child(labels) : undefined,
      size: verb === "GET" || verb === "LIST" ? this.#sizes.child(labels) : undefined,
      open: undefined,
    };
    this.#kinds.set(owner, [...kinds.slice(-KINDS_MAX), children]);
    return children;
  }
}
