/** The IPC messages between a member's process and its API workers. */
import type {
  AccessSettings,
  ClientActivity,
  FlowView,
  MetricsSet,
  RequestRecord,
  RunningApiServer,
} from "@quorate/apiserver";
import type { ServiceAccountKeys } from "@quorate/cluster-pki/read-credentials";
import type { MetricsSnapshot } from "@quorate/metrics/merge";
import type { KvSocketAddress } from "@quorate/replica";
import type { ApiServerSettings } from "../member/api-server-settings.ts";
import type { WorkersPlan } from "./workers-plan.ts";

/** All that a worker needs. */
export interface WorkerSettings extends ApiServerSettings {
  /** Starts at 1; a restarted worker keeps its number. */
  readonly number: number;
  readonly socket: KvSocketAddress;
  readonly overrides: WorkersPlan["overrides"];
  readonly logging: ReturnType<WorkersPlan["log"]>;
  /** The bootstrap objects already exist. */
  readonly isBootstrapped: boolean;
}

/** What a worker can request from all workers. */
export type Collected = MetricsSet | "flows" | "members" | "requests" | "activity";

/** What one worker is asked for and all processes must do. */
export type Command =
  | { readonly type: "reset-metrics"; readonly set: MetricsSet }
  | { readonly type: "set-verbosity"; readonly verbosity: number };

/** A worker's metrics and state. */
export interface WorkerReport {
  readonly metrics: MetricsSnapshot;
  /** The results of its health checks. */
  readonly slis: MetricsSnapshot;
  /** Absent if APF is off. */
  readonly flows?: FlowView;
  /** The timings of its slow requests; only on request. */
  readonly requests?: readonly RequestRecord[];
  /** Its writers and watchers; sent together with `requests`. */
  readonly activity?: readonly ClientActivity[];
  /** Its event loop delay since the last report, as `EventLoopDelay` measures it. */
  readonly delaySeconds: number;
}

/** To a worker; `start` comes first and once. */
export type ToWorker =
  | { readonly type: "start"; readonly settings: WorkerSettings }
  | { readonly type: "bootstrap-done" }
  | { readonly type: "shutting-down" }
  | { readonly type: "renew-tls"; readonly tls: Parameters<RunningApiServer["renewTls"]>[0] }
  | { readonly type: "renew-keys"; readonly keys: ServiceAccountKeys }
  | Command
  | { readonly type: "ping" }
  /** Requests a report. */
  | { readonly type: "report"; readonly id: number; readonly hasRequests: boolean }
  /** The response to `collect`; without a string if that failed. */
  | { readonly type: "collected"; readonly id: number; readonly text?: string }
  /** Drains and ends. */
  | { readonly type: "stop"; readonly graceMs: number | undefined };

/** From a worker. */
export type FromWorker =
  | { readonly type: "ready"; readonly port: number }
  | { readonly type: "pong" }
  /** It can't serve; its process ends after this. */
  | { readonly type: "failed"; readonly code: string; readonly message: string }
  /** It has reloaded a configuration file; `access` has only the part that has changed. */
  | { readonly type: "reloaded"; readonly access: AccessSettings }
  | { readonly type: "reported"; readonly id: number; readonly report: WorkerReport }
  /** Requests data of all workers, as a string; or a command for all, with "" as the response. */
  | { readonly type: "collect"; readonly id: number; readonly what: Collected | Command };
