/**
 * Turns clients away from a member that has been cut off from its store for half a minute. As kube-apiserver
 * does, it ends watches and rejects new ones with a 429: a client can't tell a stale watch from a quiet one.
 *
 * Deviation: it also closes connections, so that a load balancer chooses another member. For kube-apiserver
 * the restart after a failed /livez does that.
 */
import { type Clock, type Log, startPolling } from "@quorate/base";
import { tooManyRequests } from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import type { ConnectionTimes } from "../connection/connection-times.ts";
import type { Exchange } from "../exchange.ts";
import type { WatchTracker } from "../verbs/watch-tracker.ts";
import type { Filter } from "./filter.ts";

/** As long as kube-apiserver's watch cache retries: an election or a restart ends no watch. */
const OUTAGE_MS = 30_000;
const PROBE_MS = 5_000;
const RETRY_AFTER_SECONDS_MAX = 30;
/** Bound: a client that has no other member to go to makes one TLS handshake in this time. */
const CLOSED_AGE_MS = 30_000;

/** The filter's dependencies. */
export interface StoreOutageOptions {
  readonly stores: Pick<ObjectStores, "ageMs" | "outageMs">;
  readonly watches: WatchTracker;
  readonly clock: Clock;
  readonly log: Log;
}

/** Does nothing while the stores respond. */
export class StoreOutageFilter implements Filter {
  readonly #options: StoreOutageOptions;
  readonly #connections: ConnectionTimes;
  /** As of the last probe. */
  #isCutOff = false;

  constructor(options: StoreOutageOptions, connections: ConnectionTimes) {
    this.#options = options;
    this.#connections = connections;
  }

  /** The filter takes effect only while the stores are probed. */
  startProbing(): { stop(): void } {
    return startPolling(this.#options.clock, PROBE_MS, async () => this.#probe());
  }

  apply({ request, info, resource }: Exchange): void {
    if (!this.#isCutOff) return;
    const { stores, clock } = this.#options;
    const connectionAgeMs = this.#connections.of(request.socket, clock.now())?.ageMs ?? 0;
    // Not for an override store alone: the client's other watches would keep each former connection open.
    const isClosed = connectionAgeMs >= CLOSED_AGE_MS && stores.ageMs() > 0;
    if (isClosed) request.closeConnection();
    const outageMs = resource && info.verb === "watch" ? stores.outageMs(resource) : 0;
    if (outageMs < OUTAGE_MS) return;
    const backoff = Math.min(RETRY_AFTER_SECONDS_MAX, 1 + Math.floor((outageMs - OUTAGE_MS) / 2_000));
    const why = `the store has not responded to this member for ${Math.floor(outageMs / 1_000)} s`;
    const message = `storage is (re)initializing: ${why}, so a watch would be stale`;
    throw tooManyRequests(message, isClosed ? 1 : backoff);
  }

  #probe(): void {
    const { stores, watches, log } = this.#options;
    const isCutOff = stores.outageMs() >= OUTAGE_MS;
    if (isCutOff && !this.#isCutOff)
      log("warn", `a store has not responded for ${OUTAGE_MS / 1_000} s: ending and rejecting its watches`);
    if (!isCutOff && this.#isCutOff) log("info", "the store responds again: accepting watches");
    this.#isCutOff = isCutOff;
    if (!isCutOff) return;
    watches.expire(({ resource }) => resource !== undefined && stores.outageMs(resource) >= OUTAGE_MS);
  }
}
