/** A replica's intervals and timeouts, from its options; defaults are etcd's. */
import { ETCD_DEFAULTS } from "@quorate/base";
import type { ReplicaOptions } from "./replica-options.ts";

/** A heartbeat, the 200 ms after which TCP sends a lost one again, and time to spare. */
const ELECTION_MS_MIN = 350;
const REQUEST_MS = 5000;
const TRANSFER_MS = 1500;

/** Times in milliseconds, and the election timeout in ticks too. */
export interface ReplicaTimes {
  readonly heartbeatMs: number;
  readonly electionMs: number;
  /** The least that the election timeout adapts to; `electionMs` where it is fixed. */
  readonly electionMsMin: number;
  readonly electionTicks: number;
  readonly requestTimeoutMs: number;
  /** The timeout of a leadership transfer. */
  readonly transferMs: number;
}

/** The times of one replica. */
export function timesOf(
  options: Pick<ReplicaOptions, "heartbeatMs" | "electionMs" | "requestTimeoutMs">,
): ReplicaTimes {
  const { heartbeatMs = ETCD_DEFAULTS.heartbeatMs, electionMs = ETCD_DEFAULTS.electionMs } = options;
  const adaptedMsMin = ELECTION_MS_MIN * Math.max(1, heartbeatMs / ETCD_DEFAULTS.heartbeatMs);
  const electionMsMin = options.electionMs ?? Math.min(electionMs, adaptedMsMin);
  const electionTicks = Math.max(2, Math.round(electionMs / heartbeatMs));
  const requestTimeoutMs = options.requestTimeoutMs ?? REQUEST_MS + 2 * electionMs;
  const transferMs = TRANSFER_MS + electionMs;
  return { heartbeatMs, electionMs, electionMsMin, electionTicks, requestTimeoutMs, transferMs };
}
