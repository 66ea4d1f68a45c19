/**
 * Request metrics under kube-apiserver's names: total by code, duration, response size, in flight and
 * long-running. Label sets are looked up once for each kind of request and cached.
 */
import type { Clock } from "@quorate/base";
import { lookupTable } from "@quorate/base";
import type { Distribution, MeteredFamily, Tally } from "@quorate/metrics";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { Exchange } from "../exchange.ts";
import { isLongRunning, isReading } from "../request/request-info.ts";

const DURATION_BOUNDS = [
  ...[0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3],
  ...[4, 5, 6, 8, 10, 15, 20, 30, 45, 60],
];
const SIZE_BOUNDS = [1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9];
/** kube-apiserver's verb labels. */
const VERBS: Readonly<Record<string, string>> = lookupTable({
  get: "GET",
  list: "LIST",
  watch: "WATCH",
  create: "POST",
  update: "PUT",
  patch: "PATCH",
  delete: "DELETE",
  deletecollection: "DELETECOLLECTION",
});
/** Bound: cached label sets for one resource. */
const KINDS_MAX = 100;

interface RequestChildren {
  readonly verb: string;
  readonly dryRun: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly byCode: Map<number, Tally>;
  readonly duration: Distribution;
  readonly size: Distribution;
  readonly open: Tally;
}

/** Counts the requests of one server. */
export class RequestMetrics {
  readonly #clock: Clock;
  readonly #total: MeteredFamily<Tally>;
  readonly #duration: MeteredFamily<Distribution>;
  readonly #sizes: MeteredFamily<Distribution>;
  readonly #longRunning: MeteredFamily<Tally>;
  readonly #reading: Tally;
  readonly #mutating: Tally;
  /** By resource; non-resource requests are cached under `NO_RESOURCE`. */
  readonly #kinds = new WeakMap<object, RequestChildren[]>();

  constructor(registry: MetricsRegistry, clock: Clock) {
    this.#clock = clock;
    this.#total = registry.counter(
      "apiserver_request_total",
      "Counter of apiserver requests by verb, resource, scope and HTTP response code",
    );
    this.#duration = registry.histogram(
      "apiserver_request_duration_seconds",
      "Response latency distribution in seconds by verb, resource and scope",
      DURATION_BOUNDS,
    );
    this.#sizes = registry.histogram(
      "apiserver_response_sizes",
      "Response size distribution in bytes by verb, resource and scope",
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
    if (isLongRunning(exchange.info)) this.#childrenOf(exchange).open.value++;
    else this.#inFlight(exchange).value++;
  }

  ended(exchange: Exchange): void {
    const children = this.#childrenOf(exchange);
    if (isLongRunning(exchange.info)) children.open.value--;
    else this.#inFlight(exchange).value--;
    const code = Math.max(exchange.statusCode, 0);
    let total = children.byCode.get(code);
    if (total === undefined) {
      total = this.#total.child({ ...children.labels, dry_run: dryRunOf(exchange), code: String(code) });
      children.byCode.set(code, total);
    }
    total.value++;
    children.duration.observe((this.#clock.now() - exchange.timing.startedAt) / 1000);
    children.size.observe(exchange.bytesSent);
  }

  #inFlight(exchange: Exchange): Tally {
    return isReading(exchange.info) ? this.#reading : this.#mutating;
  }

  #childrenOf(exchange: Exchange): RequestChildren {
    const { info, resource } = exchange;
    // Only served resources become labels: arbitrary paths would give unbounded cardinality.
    const isKnown =
      resource !== undefined &&
      (info.subresource === "" || resource.subresources.some(({ name }) => name === info.subresource));
    const { verb } = info;
    const dryRun = dryRunOf(exchange);
    const scope = isKnown ? scopeOf(exchange) : "";
    const subresource = isKnown ? info.subresource : "";
    const owner = isKnown ? resource : NO_RESOURCE;
    const kinds = this.#kinds.get(owner) ?? [];
    for (const kind of kinds) {
      if (kind.verb !== verb || kind.dryRun !== dryRun) continue;
      if (kind.labels["scope"] === scope && kind.labels["subresource"] === subresource) return kind;
    }
    const labels = isKnown ? labelsOf(exchange) : { ...NO_RESOURCE, verb: VERBS[verb] ?? verb.toUpperCase() };
    const children = {
      verb,
      dryRun,
      labels,
      byCode: new Map(),
      duration: this.#duration.child({ ...labels, dry_run: dryRun }),
      size: this.#sizes.child(labels),
      open: this.#longRunning.child(labels),
    };
    this.#kinds.set(owner, [...kinds.slice(-KINDS_MAX), children]);
    return children;
  }
}

const NO_RESOURCE = {
  group: "",
  version: "",
  resource: "",
  subresource: "",
  scope: "",
  component: "apiserver",
};

function labelsOf(exchange: Exchange): Record<string, string> {
  const { group, version, resource, subresource, verb } = exchange.info;
  const isConnect = isLongRunning(exchange.info) && verb !== "watch";
  const label = isConnect ? "CONNECT" : (VERBS[verb] ?? verb.toUpperCase());
  return {
    verb: label,
    group,
    version,
    resource,
    subresource,
    scope: scopeOf(exchange),
    component: "apiserver",
  };
}

function scopeOf({ info }: Exchange): string {
  if (info.hasName || info.verb === "create") return "resource";
  return info.namespace === "" ? "cluster" : "namespace";
}

function dryRunOf({ query }: Exchange): string {
  if (!query.has("dryRun")) return "";
  return query.text1("dryRun") === "All" ? "All" : "invalid";
}
