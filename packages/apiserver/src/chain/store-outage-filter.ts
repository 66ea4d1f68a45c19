/**
 * Ends the watches of a member that has been cut off from its store for half a minute, and rejects new ones
 * with a 429 until the store responds again, as kube-apiserver does. A client can't tell a stale watch from a
 * quiet one, and would otherwise never turn to another member.
 */
import type { Clock, Log, Timer } from "@quorate/base";
import { tooManyRequests } from "@quorate/object";
import type { ObjectStores } from "@quorate/registry";
import type { ResourceTable } from "@quorate/schema";
import type { ConnectionTimes } from "../connection/connection-times.ts";
import type { Exchange } from "../exchange.ts";
import type { WatchTracker } from "./watch-tracker.ts";

/** As kube-apiserver's watch cache retries: an election or a restart ends no watch. */
const OUTAGE_MS = 30_000;
const PROBE_MS = 5_000;
const RETRY_AFTER_SECONDS_MAX = 30;
/** Bound: a client that has no other member to go to makes one TLS handshake in this time. */
const GOAWAY_AGE_MS = 30_000;

/** The dependencies of a guard. */
export interface StaleWatchGuardOptions {
  readonly stores: Pick<ObjectStores, "ageMs" | "outageMs">;
  readonly watches: WatchTracker;
  readonly connections: ConnectionTimes;
  readonly clock: Clock;
  readonly log: Log;
}

/** Guards the watches of one server. */
export class StaleWatchGuard {
  readonly #options: StaleWatchGuardOptions;
  #timer: Timer | undefined;
  #isCutOff = false;

  constructor(options: StaleWatchGuardOptions) {
    this.#options = options;
  }

  /** Probes the stores until `stop`. */
  start(): void {
    this.#timer = this.#options.clock.setTimer(PROBE_MS, () => {
      this.start();
      this.#probe();
    });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Throws a 429 while the resource's watches would be stale. */
  requireFresh(exchange: Exchange, resource: ResourceTable): void {
    const { stores, connections, clock } = this.#options;
    const outageMs = stores.outageMs(resource);
    if (outageMs < OUTAGE_MS) return;
    // A load balancer chooses a member for each connection, and the liveness probe that would restart a
    // kube-apiserver does not fail here. If only another store is down, the client's other watches would
    // keep each former connection open.
    const connectionAgeMs = connections.of(exchange.request.socket, clock.now())?.ageMs ?? 0;
    if (connectionAgeMs >= GOAWAY_AGE_MS && stores.ageMs() > 0) exchange.request.closeConnection();
    const retryAfter = Math.min(RETRY_AFTER_SECONDS_MAX, 1 + Math.floor((outageMs - OUTAGE_MS) / 2_000));
    const why = `the store has not responded to this member for ${Math.floor(outageMs / 1_000)} s`;
    throw tooManyRequests(`storage is (re)initializing: ${why}, so a watch would be stale`, retryAfter);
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
