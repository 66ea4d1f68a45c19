/**
 * etcd's metrics under their own names, as far as they apply here. Calls are counted in plain numbers, since
 * that is the hot path; the registry reads them, and the member, on each scrape.
 */

import { Distribution, type Family, histogramFamily, type Labels, type Sample } from "@quorate/metrics";
import { familiesText, MetricsRegistry } from "@quorate/metrics/registry";
import type { EtcdBackend } from "../etcd-backend.ts";
import type { RpcCall } from "../rpc/rpc-call.ts";
import { GRPC, GRPC_NAMES } from "../rpc/rpc-error.ts";
import type { RpcMethod } from "../rpc/rpc-table.ts";
import { durations } from "./durations.ts";
import { type ApiCounts, addMemberGauges } from "./member-gauges.ts";
import type { ServiceTimes } from "./service-times.ts";

/** Methods whose requests etcd times, beside all of Auth. */
const REQUESTS = /^(Range|Put|DeleteRange|Txn|Compact|LeaseGrant|LeaseRevoke|Alarm)$/;
/** gRPC's buckets. */
const HANDLING_SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
/** Bound: distinct client versions that get a label. */
const VERSIONS_MAX = 100;

/** One of etcd's feature gates, as it is set. */
export interface FeatureGate {
  readonly name: string;
  readonly stage: string;
  readonly isOn: boolean;
}

interface MetricsOptions {
  readonly counts: () => ApiCounts;
  readonly times: ServiceTimes;
  readonly isExtensive: boolean;
  readonly features: readonly FeatureGate[];
}

interface MethodCounts {
  /** In the order in which etcd writes them. */
  readonly labels: {
    readonly grpc_method: string;
    readonly grpc_service: string;
    readonly grpc_type: string;
  };
  started: number;
  sent: number;
  received: number;
  readonly handled: number[];
  /** Latency histograms, created on first use. */
  succeeded: Distribution | undefined;
  failed: Distribution | undefined;
  handling: Distribution | undefined;
}

/** The metrics of one etcd API server. */
export class EtcdMetrics {
  readonly #registry = new MetricsRegistry();
  readonly #backend: EtcdBackend;
  readonly #options: MetricsOptions;
  readonly #check = this.#registry.gauge("etcd_server_healthcheck", "Whether a check passed last.");
  readonly #checks = this.#registry.counter(
    "etcd_server_healthchecks_total",
    "Checks of /livez and /readyz, by outcome.",
  );
  readonly #methods = new Map<RpcMethod, MethodCounts>();
  /** By "unary" or "stream" and the client's version. */
  readonly #requests = { unary: new Map<string, number>(), stream: new Map<string, number>() };

  constructor(backend: EtcdBackend, methods: readonly RpcMethod[], options: MetricsOptions) {
    this.#options = options;
    this.#backend = backend;
    for (const method of methods) this.#methods.set(method, countsOf(method));
    this.#calls();
    addMemberGauges(this.#registry, backend, options.counts);
    const gates = this.#registry.gauge("etcd_server_feature_enabled", "Feature gates as set.");
    for (const { name, stage, isOn } of options.features) gates.child({ name, stage }).value = Number(isOn);
    this.#registry.measureProcess();
  }

  get contentType(): string {
    return this.#registry.contentType;
  }

  async text(): Promise<string> {
    const computed = [
      ...this.#callTimes(),
      ...this.#options.times.families(),
      ...(this.#backend.metrics?.() ?? []),
    ];
    return `${await this.#registry.metrics()}\n${await familiesText(computed)}`;
  }

  /** A check of "livez" or "readyz" was made. */
  checked(type: string, name: string, isGood: boolean): void {
    this.#check.child({ name, type }).value = Number(isGood);
    this.#checks.child({ name, status: isGood ? "success" : "error", type }).value++;
  }

  started(method: RpcMethod, call: RpcCall): void {
    this.#methods.get(method)!.started++;
    const requests = method.handler.kind === "unary" ? this.#requests.unary : this.#requests.stream;
    const version = call.header("client-api-version") ?? "unknown";
    const known = requests.get(version);
    if (known !== undefined || requests.size < VERSIONS_MAX) requests.set(version, (known ?? 0) + 1);
  }

  handled(method: RpcMethod, code: number, durationMs: number): void {
    const counts = this.#methods.get(method)!;
    counts.handled[code]!++;
    const outcome = code === GRPC.OK ? "succeeded" : "failed";
    counts[outcome] ??= durations();
    counts[outcome].observe(durationMs / 1000);
    if (!this.#options.isExtensive) return;
    counts.handling ??= new Distribution(HANDLING_SECONDS);
    counts.handling.observe(durationMs / 1000);
  }

  sent(method: RpcMethod): void {
    this.#methods.get(method)!.sent++;
  }

  received(method: RpcMethod): void {
    this.#methods.get(method)!.received++;
  }

  #callTimes(): Family[] {
    const requests: [Labels, Distribution][] = [];
    const calls: [Labels, Distribution][] = [];
    for (const [method, { labels, succeeded, failed, handling }] of this.#methods) {
      const type = requestTypeOf(method);
      if (type && succeeded) requests.push([{ success: "true", type }, succeeded]);
      if (type && failed) requests.push([{ success: "false", type }, failed]);
      if (handling) calls.push([labels, handling]);
    }
    return [
      histogramFamily("etcd_server_request_duration_seconds", "Request latency.", requests),
      histogramFamily("grpc_server_handling_seconds", "RPCs by method, with --metrics=extensive.", calls),
    ];
  }

  #calls(): void {
    const methods = [...this.#methods.values()];
    const counter = (name: string, help: string, read: () => Sample[]) =>
      this.#registry.collect({ name, help, type: "counter" }, read);
    const each = (name: string, help: string, read: (counts: MethodCounts) => number) =>
      counter(name, help, () => methods.map((counts) => ({ labels: counts.labels, value: read(counts) })));
    each("grpc_server_started_total", "RPCs started on the server.", (counts) => counts.started);
    each("grpc_server_msg_sent_total", "Stream messages sent.", (counts) => counts.sent);
    each("grpc_server_msg_received_total", "Stream messages received.", (counts) => counts.received);
    // Compat: zeroes too, or dashboards that subtract or sum them show nothing.
    counter("grpc_server_handled_total", "RPCs completed, by code.", () =>
      methods.flatMap(({ labels, handled }) =>
        handled.map((value, code) => ({
          labels: { grpc_code: GRPC_NAMES[code] ?? "Unknown", ...labels },
          value,
        })),
      ),
    );
    counter("etcd_server_client_requests_total", "Client requests.", () =>
      Object.entries(this.#requests).flatMap(([type, versions]) =>
        [...versions].map(([version, value]) => ({ labels: { client_api_version: version, type }, value })),
      ),
    );
    const operations = (name: string, help: string, of: RegExp) => {
      const chosen = methods.filter(({ labels }) => of.test(labels.grpc_method));
      counter(name, help, () => [{ value: chosen.reduce((sum, { started }) => sum + started, 0) }]);
    };
    operations("etcd_mvcc_range_total", "Range requests seen by this member.", /^Range/);
    operations("etcd_mvcc_txn_total", "Txn requests seen by this member.", /^Txn$/);
  }
}

/** What etcd calls the requests of a method; undefined for those that it does not time. */
function requestTypeOf({ service, name }: RpcMethod): string | undefined {
  if (service === "etcdserverpb.Auth") return name.startsWith("Auth") ? name : `Auth${name}`;
  return REQUESTS.test(name) ? name.replace("Compact", "Compaction") : undefined;
}

function countsOf(method: RpcMethod): MethodCounts {
  const { requestStream, responseStream } = method.entry;
  const streams = responseStream ? "server_stream" : "unary";
  const type = requestStream ? (responseStream ? "bidi_stream" : "client_stream") : streams;
  const labels = { grpc_method: method.name, grpc_service: method.service, grpc_type: type };
  return {
    labels,
    started: 0,
    sent: 0,
    received: 0,
    handled: GRPC_NAMES.map(() => 0),
    succeeded: undefined,
    failed: undefined,
    handling: undefined,
  };
}
