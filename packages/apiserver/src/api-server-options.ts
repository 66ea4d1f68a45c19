/**
 * The API server's interface to the program that hosts it: its options, and the handle of a running server.
 */

import type { Admission } from "@quorate/admission";
import type { Audit } from "@quorate/audit";
import type {
  Authenticator,
  Authorizer,
  RequestHeaderSettings,
  Revocations,
  ServiceAccountTokens,
} from "@quorate/auth";
import type { Clock, Log, Random } from "@quorate/base";
import type { MetricsSnapshot } from "@quorate/metrics/merge";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import type { ObjectStores } from "@quorate/registry";
import type { SchemaRegistry } from "@quorate/schema";
import type { ProxyClient } from "./aggregation/remote-client.ts";
import type { ClientActivity } from "./chain/activity-filter.ts";
import type { NamedCertificate } from "./connection/named-certificates.ts";
import type { ServingRules } from "./connection/serving-rules.ts";
import type { SetVerbosity } from "./diagnostics/debug-paths.ts";
import type { DiagnosticsSettings, MetricsSet } from "./diagnostics/diagnostics-settings.ts";
import type { EgressSettings } from "./egress/egress-settings.ts";
import type { HostEndpoint } from "./endpoints/host-routes.ts";
import type { FaultSource } from "./faults/fault-source.ts";
import type { FlowView } from "./flow/flow-view.ts";
import type { Limits } from "./limits.ts";
import type { OutdatedApiObserver } from "./metrics/deprecated-apis.ts";
import type { Connect } from "./proxy/backend-pool.ts";
import type { ProxySettings } from "./proxy/proxy-settings.ts";
import type { RequestRecord } from "./timing/request-record.ts";
import type { RequestTracer } from "./timing/request-tracer.ts";
import type { KubeletSettings, KubeletTls } from "./tunnel/kubelet-settings.ts";

/** The three probes; `healthz` is the legacy one that runs all checks. */
export type HealthProbe = "healthz" | "livez" | "readyz";

/** A health check supplied by the host; its name is what `?verbose` prints and `?exclude` accepts. */
export interface HealthCheck {
  readonly name: string;
  readonly kinds: readonly HealthProbe[];
  /** Throws or rejects where it fails; the reason is logged, not sent to the client. */
  check(): void | Promise<void>;
}

/** PEM strings; `cert` may hold a chain, `clientCa` several CAs. */
export interface TlsMaterial {
  readonly cert: string;
  readonly key: string;
  /** SNI certificates; absent: there never are any. */
  readonly named?: readonly NamedCertificate[];
  /** The CA bundle that verifies client certificates. */
  readonly clientCa: string;
  /** The CA bundle that verifies front proxies, which name the user in headers; absent: there are none. */
  readonly proxyCa?: string;
  /** The client certificate presented to aggregated API servers. */
  readonly proxyClient?: ProxyClient;
  /** The client certificate for kubelets and the CA that verifies them; absent: neither is used. */
  readonly kubelet?: KubeletTls;
}

/** The API server's dependencies and settings; it owns and closes none of them. */
export interface ApiServerOptions {
  readonly schema: SchemaRegistry;
  readonly stores: ObjectStores;
  readonly authenticator: Authenticator;
  /** The revoked client certificates; absent: none. */
  readonly revocations?: Revocations;
  /** The identity headers of front proxies; they are never forwarded. */
  readonly requestHeaders?: RequestHeaderSettings;
  readonly authorizer: Authorizer;
  readonly admission: Admission;
  /** Audit logging; absent: none. */
  readonly audit?: Audit;
  /** Issues service account tokens; without it serviceaccounts/token is a 405. */
  readonly tokens?: ServiceAccountTokens;
  readonly clock: Clock;
  readonly random: Random;
  /** Silent where absent. */
  readonly log?: Log;
  /** Overrides of `DEFAULT_LIMITS`. */
  readonly limits?: Partial<Limits>;
  /** Port 0 picks a free one. */
  readonly listen: { readonly host: string; readonly port: number };
  readonly tls: TlsMaterial;
  readonly rules?: ServingRules;
  readonly proxying?: ProxySettings;
  /** Overrides of `DEFAULT_KUBELET_SETTINGS`. */
  readonly kubelets?: Partial<KubeletSettings>;
  /** The egress proxy to nodes, pods and services; absent: they are dialled directly. */
  readonly egress?: EgressSettings;
  /** Dials pods and services; absent: direct TCP. */
  readonly connect?: Connect;
  readonly healthChecks?: readonly HealthCheck[];
  /** The host's metrics in this process; served and aggregated with the server's own. */
  readonly metrics?: MetricsRegistry;
  /** Prometheus text that `/metrics` appends to its own. */
  readonly extraMetrics?: () => Promise<string>;
  /**
   * Prometheus text of all processes that serve this port, which `/metrics` serves instead of this one's own;
   * if it fails, its own is served.
   */
  readonly collectMetrics?: (set: MetricsSet) => Promise<string>;
  /** Resets the metrics of all processes that serve this port; absent: of this one. */
  readonly resetMetrics?: (set: MetricsSet) => Promise<void>;
  readonly diagnostics?: DiagnosticsSettings;
  /** For `PUT /debug/flags/v`; absent: there is no such path. */
  readonly setVerbosity?: SetVerbosity;
  /** Collects traces; absent: no tracing. */
  readonly tracer?: RequestTracer;
  /** Hears each request for a deprecated resource, with its warning, and for one that is not served. */
  readonly observeOutdatedApi?: OutdatedApiObserver;
  /** Injects faults, for tests of clients. */
  readonly faults?: FaultSource;
  /** Additional paths that the host serves. */
  readonly endpoints?: readonly HostEndpoint[];
  /** The APF state of all processes that serve this port; absent: of this one. */
  readonly collectFlows?: () => Promise<readonly FlowView[]>;
  /** Writers and watchers of all processes that serve this port; absent: of this one. */
  readonly collectActivity?: () => Promise<readonly ClientActivity[]>;
  /** Slow request records of all processes that serve this port; absent: of this one. */
  readonly collectRequests?: () => Promise<readonly RequestRecord[]>;
  /**
   * The name or address, with or without a port, that `/api` and OpenID discovery advertise to clients;
   * absent: the listening address.
   */
  readonly externalHost?: string;
}

/** Options of a graceful shutdown. */
export interface StopOptions {
  /** How long requests in flight may take to end; the rest is aborted. */
  readonly graceMs?: number;
}

/** A server whose port is open. */
export interface RunningApiServer {
  readonly port: number;
  /** `https://host:port`. */
  readonly url: string;
  /** Resolves with the error that ended the server, undefined after `stop`. */
  readonly ended: Promise<Error | undefined>;
  /**
   * Readiness fails first, HTTP/2 clients get GOAWAY, requests in flight end, watches are closed. Resolves
   * once every connection is closed; a second call returns the same promise.
   */
  stop(options?: StopOptions): Promise<void>;
  /** Uses a rotated certificate or client CA for new connections. */
  renewTls(tls: TlsMaterial): void;
  /** This process's own metrics. */
  metrics(set?: MetricsSet): Promise<MetricsSnapshot>;
  /** Resets this process's own metrics. */
  resetMetrics(set: MetricsSet): void;
  /** This process's own APF state; undefined if APF is disabled. */
  flows(): FlowView | undefined;
  /** The records of this process's slow requests, the newest first. */
  requests(): readonly RequestRecord[];
  /** Who writes and watches what in this process; a call enables write counting for a while. */
  activity(): readonly ClientActivity[];
}
