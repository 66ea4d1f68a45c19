/** What a member's process and its API workers tell each other over Node's message channel. */
import type {
  ClientActivity,
  FlowView,
  MetricsSnapshot,
  RequestRecord,
  RunningApiServer,
} from "@quorate/apiserver";
import type { ServiceAccountKeys } from "@quorate/cluster-pki/read-credentials";
import type { KvSocketAddress } from "@quorate/replica";
import type { FrontDoorSettings } from "../member/front-door-settings.ts";
import type { WorkersPlan } from "./workers-plan.ts";

/** All that a worker needs. */
export interface WorkerSettings extends FrontDoorSettings {
  /** From 1 on; a worker that takes a dead one's place has its number. */
  readonly number: number;
  readonly socket: KvSocketAddress;
  readonly logging: WorkersPlan["log"];
  /** A fresh cluster's objects are there already. */
  readonly isBootstrapped: boolean;
}

/** What one process can be asked about all. */
export type Collected = "metrics" | "flows" | "members" | "requests" | "activity";

/** What a worker says of itself. */
export interface WorkerReport {
  readonly metrics: MetricsSnapshot;
  /** Absent where priority and fairness is off. */
  readonly flows?: FlowView;
  /** Where the time of its slow requests went; only where that was asked for. */
  readonly requests?: readonly RequestRecord[];
  /** Who writes and watches; together with `requests`. */
  readonly activity?: readonly ClientActivity[];
  /** How late its event loop was since the last report, as `EventLoopDelay` counts. */
  readonly delaySeconds: number;
}

/** To a worker; `start` comes first and once. */
export type ToWorker =
  | { readonly type: "start"; readonly settings: WorkerSettings }
  | { readonly type: "bootstrap-done" }
  | { readonly type: "stop-coming" }
  | { readonly type: "renew-tls"; readonly tls: Parameters<RunningApiServer["renewTls"]>[0] }
  | { readonly type: "renew-keys"; readonly keys: ServiceAccountKeys }
  /** Asks for a report. */
  | { readonly type: "report"; readonly id: number; readonly hasRequests: boolean }
  /** Answers `collect`; without a text where that failed. */
  | { readonly type: "collected"; readonly id: number; readonly text?: string }
  /** Drains and ends. */
  | { readonly type: "stop"; readonly graceMs: number | undefined };

/** From a worker. */
export type FromWorker =
  | { readonly type: "ready"; readonly port: number }
  /** It can't serve; its process ends after this. */
  | { readonly type: "failed"; readonly code: string; readonly message: string }
  | { readonly type: "reported"; readonly id: number; readonly report: WorkerReport }
  /** Asks for something of all workers, as text. */
  | { readonly type: "collect"; readonly id: number; readonly what: Collected };
