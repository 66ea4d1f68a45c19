/** What the front door is given by its host, and what it gives back: the seam to the `quorate` package. */

import type { Admission } from "@quorate/admission";
import type { Audit } from "@quorate/audit";
import type { Authenticator, Authorizer, RequestHeaderSettings, ServiceAccountTokens } from "@quorate/auth";
import type { Clock, Log, Random } from "@quorate/base";
import type { ObjectStores } from "@quorate/registry";
import type { SchemaRegistry } from "@quorate/schema";
import type { ProxyClient } from "./aggregation/remote-client.ts";
import type { ClientActivity } from "./chain/activity-filter.ts";
import type { NamedCertificate } from "./connection/named-certificates.ts";
import type { ServingRules } from "./connection/serving-rules.ts";
import type { EgressSettings } from "./egress/egress-settings.ts";
import type { HostEndpoint } from "./endpoints/host-routes.ts";
import type { FaultSource } from "./faults/fault-source.ts";
import type { FlowView } from "./flow/flow-view.ts";
import type { Limits } from "./limits.ts";
import type { HostMetrics } from "./metrics/host-metrics.ts";
import type { MetricsSnapshot } from "./metrics/merge-metrics.ts";
import type { Connect } from "./proxy/backend-pool.ts";
import type { ProxySettings } from "./proxy/proxy-settings.ts";
import type { RequestRecord } from "./timing/request-record.ts";
import type { RequestTracer } from "./timing/request-tracer.ts";
import type { KubeletSettings, KubeletTls } from "./tunnel/kubelet-settings.ts";

/** The three probes; `healthz` is the old one that asks everything. */
export type HealthProbe = "healthz" | "livez" | "readyz";

/** A check of the host's that probes run; its name is what `?verbose` prints and `?exclude` takes. */
export interface HealthCheck {
  readonly name: string;
  readonly kinds: readonly HealthProbe[];
  /** Throws or rejects where it fails; the reason is logged, not told. */
  check(): void | Promise<void>;
}

/** PEM texts; `cert` may hold a chain, `clientCa` several authorities. */
export interface TlsMaterial {
  readonly cert: string;
  readonly key: string;
  /** Certificates for clients that ask for one of their names; absent: there never are any. */
  readonly named?: readonly NamedCertificate[];
  /** Who vouches for client certificates. */
  readonly clientCa: string;
  /** Who vouches for front proxies, which say in headers for whom they speak; absent: there are none. */
  readonly proxyCa?: string;
  /** What this server shows to API servers behind it. */
  readonly proxyClient?: ProxyClient;
  /** What kubelets are shown, and who vouches for them; absent: nothing, and nobody has to. */
  readonly kubelet?: KubeletTls;
}

/** All that the front door works with; it owns none of it and closes none of it. */
export interface ApiServerOptions {
  readonly schema: SchemaRegistry;
  readonly stores: ObjectStores;
  readonly authenticator: Authenticator;
  /** How front proxies name users; those headers are never passed on. */
  readonly requestHeaders?: RequestHeaderSettings;
  readonly authorizer: Authorizer;
  readonly admission: Admission;
  /** Records requests; absent: none is recorded. */
  readonly audit?: Audit;
  /** Makes the tokens of service accounts; without it serviceaccounts/token is a 405. */
  readonly tokens?: ServiceAccountTokens;
  readonly clock: Clock;
  readonly random: Random;
  /** Silent where absent. */
  readonly log?: Log;
  /** What differs from `DEFAULT_LIMITS`. */
  readonly limits?: Partial<Limits>;
  /** Port 0 takes a free one. */
  readonly listen: { readonly host: string; readonly port: number };
  readonly tls: TlsMaterial;
  readonly rules?: ServingRules;
  readonly proxying?: ProxySettings;
  /** What differs from `DEFAULT_KUBELET_SETTINGS`. */
  readonly kubelets?: Partial<KubeletSettings>;
  /** The proxy to nodes, pods and services; absent: they are reached from here. */
  readonly egress?: EgressSettings;
  /** The way to pods and services; TCP from here where absent. */
  readonly connect?: Connect;
  readonly healthChecks?: readonly HealthCheck[];
  /** What the host measures in this process; shown and summed up with the server's own. */
  readonly metrics?: HostMetrics;
  /** Prometheus text that `/metrics` appends to its own. */
  readonly extraMetrics?: () => Promise<string>;
  /**
   * Prometheus text of all processes that serve this port, which `/metrics` answers instead of this one's
   * own; where it fails, its own is served.
   */
  readonly collectMetrics?: () => Promise<string>;
  /** Collects traces; absent: nobody does. */
  readonly tracer?: RequestTracer;
  /** Orders faults, in tests of clients. */
  readonly faults?: FaultSource;
  /** Further paths that the host answers. */
  readonly endpoints?: readonly HostEndpoint[];
  /** Takes and gives CBOR beside JSON (the feature CBORServingAndStorage). */
  readonly servesCbor?: boolean;
  /** Flow control of all processes that serve this port; absent: of this one. */
  readonly collectFlows?: () => Promise<readonly FlowView[]>;
  /** Writers and watchers of all processes that serve this port; absent: of this one. */
  readonly collectActivity?: () => Promise<readonly ClientActivity[]>;
  /** Kept requests of all processes that serve this port; absent: of this one. */
  readonly collectRequests?: () => Promise<readonly RequestRecord[]>;
  /** host:port under which clients are told to come back; the listening address where absent. */
  readonly serverAddress?: string;
}

/** How a stop goes. */
export interface StopOptions {
  /** How long requests in flight may take to end; the rest is broken off. */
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
   * once every connection is closed; a second call gives the same promise.
   */
  stop(options?: StopOptions): Promise<void>;
  /** Takes a renewed certificate or client authority for new connections. */
  renewTls(tls: TlsMaterial): void;
  /** This process's own metrics. */
  metrics(): Promise<MetricsSnapshot>;
  /** This process's own flow control; undefined where priority and fairness is off. */
  flows(): FlowView | undefined;
  /** Where the time of this process's slow requests went, the newest first. */
  requests(): readonly RequestRecord[];
  /** Who writes and watches what in this process; asking has writes counted for a while. */
  activity(): readonly ClientActivity[];
}
