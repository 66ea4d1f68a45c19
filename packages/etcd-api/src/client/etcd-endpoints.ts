/**
 * Failover between the endpoints of an etcd. One is used at a time: the first listed that responds and has a
 * leader, until it fails; then the next. Callers without a connection share one search, and wait until it
 * succeeds or their call times out.
 *
 * Safety: another endpoint is used only if it has the same cluster ID as the first. Revisions of another
 * cluster are unrelated, and a watch cache would mix them. So are those of a store that was restored or
 * emptied, which an owner with a cache learns of through `replaced`.
 */
import { setTimeout as pause } from "node:timers/promises";
import { type Clock, CodedError, type Random } from "@quorate/base";
import { rangeMessage } from "./client-messages.ts";
import { METHODS } from "./client-methods.ts";
import type { EndpointAddress } from "./endpoint-address.ts";
import { type ConnectionOptions, EtcdConnection, type EtcdTls } from "./etcd-connection.ts";
import { EtcdFailure } from "./etcd-failure.ts";

/** What the search for an endpoint needs. */
export interface EndpointsOptions extends Omit<ConnectionOptions, "tls"> {
  readonly endpoints: readonly EndpointAddress[];
  /** Read at each connection, so that rotated certificates are used. */
  readonly tls: (() => EtcdTls | Promise<EtcdTls>) | undefined;
  readonly random: Random;
  readonly clock: Clock;
  /** Logs a failover, and when no endpoint responds. */
  readonly note: (text: string) => void;
  /** The key that a linearizable read asks for. */
  readonly barrierKey: Uint8Array;
  /** See EtcdKvClientOptions. */
  readonly replaced: ((reason: Error) => void) | undefined;
}

/** Bound: the pause after all endpoints have failed. */
const PAUSE_MS_MIN = 50;
const PAUSE_MS_MAX = 2_000;

/** Provides the current connection, and fails over to the next. */
export class EtcdEndpoints {
  readonly #options: EndpointsOptions;
  #current: EtcdConnection | undefined;
  #search: Promise<EtcdConnection> | undefined;
  #first = 0;
  #failedRounds = 0;
  /** The connection that is or was last in use. */
  #last: EtcdConnection | undefined;
  /** The highest revision that was seen on the connections before it. */
  #revision = 0;
  #closed: Error | undefined;
  #lastFailure: EtcdFailure | undefined;

  constructor(options: EndpointsOptions) {
    this.#options = options;
  }

  /** The number of endpoints. */
  get size(): number {
    return this.#options.endpoints.length;
  }

  /** The connection in use. */
  get current(): EtcdConnection | undefined {
    return this.#current;
  }

  /** The connection in use, or the next that can be had within `limitMs`. Rejects with UNAVAILABLE. */
  async connection(limitMs: number, signal?: AbortSignal): Promise<EtcdConnection> {
    const end = this.#options.clock.now() + limitMs;
    for (;;) {
      if (this.#closed) throw this.#closed;
      if (this.#current) return this.#current;
      signal?.throwIfAborted();
      try {
        return await this.#within(this.#searchOnce(), end, signal);
      } catch (error) {
        if (this.#closed || signal?.aborted || this.#options.clock.now() >= end) throw error;
      }
    }
  }

  /** The error for a call that timed out: why there is no connection, or that the store is slow. */
  overdue(): EtcdFailure {
    if (this.#current)
      return new EtcdFailure("TIMEOUT", "the store did not respond in time", "unknown", false);
    const text = "no endpoint of the store responded in time";
    return this.#lastFailure ?? new EtcdFailure("UNAVAILABLE", text, "refused", true);
  }

  /** Stops using the connection if it is still current: closes its watches and fails over. */
  leave(connection: EtcdConnection, reason: Error): void {
    if (this.#current === connection) {
      this.#current = undefined;
      const { endpoints, note } = this.#options;
      this.#first = (endpoints.indexOf(connection.endpoint) + 1) % endpoints.length;
      note(`${connection.endpoint.text} is no longer used: ${reason.message}`);
    }
    connection.close(unavailable(reason));
  }

  close(reason: Error): void {
    this.#closed ??= reason;
    this.#current?.close(reason);
    this.#current = undefined;
  }

  #searchOnce(): Promise<EtcdConnection> {
    this.#search ??= this.#searchAll().finally(() => {
      this.#search = undefined;
    });
    return this.#search;
  }

  async #searchAll(): Promise<EtcdConnection> {
    if (this.#failedRounds > 0) await this.#pause();
    const { endpoints } = this.#options;
    const failures: string[] = [];
    const clusterIds: bigint[] = [];
    let leaderless: EtcdConnection | undefined;
    for (let i = 0; i < endpoints.length && !this.#closed; i++) {
      const endpoint = endpoints[(this.#first + i) % endpoints.length]!;
      try {
        const connection = await this.#open(endpoint);
        clusterIds.push(connection.clusterId);
        await this.#admit(connection);
        if (connection.hasLeader) {
          leaderless?.close();
          return this.#use(connection);
        }
        leaderless?.close();
        leaderless = connection;
      } catch (error) {
        failures.push((error as Error).message);
      }
    }
    if (leaderless && !leaderless.isClosed && !this.#closed) return this.#use(leaderless);
    leaderless?.close();
    if (clusterIds.length === endpoints.length) this.#checkCluster(clusterIds);
    this.#failedRounds++;
    if (this.#closed) throw this.#closed;
    const text = `no endpoint of the store responds: ${failures.join("; ")}`;
    if (this.#failedRounds === 1) this.#options.note(text);
    this.#lastFailure = new EtcdFailure("UNAVAILABLE", text, "refused", true);
    throw this.#lastFailure;
  }

  async #open(endpoint: EndpointAddress): Promise<EtcdConnection> {
    const tls = endpoint.secure ? await this.#options.tls?.() : undefined;
    return EtcdConnection.open(endpoint, { ...this.#options, tls });
  }

  get #seenRevision(): number {
    return Math.max(this.#revision, this.#last?.revision ?? 0);
  }

  /** Closes the connection and throws, unless its member continues the history that was seen so far. */
  async #admit(connection: EtcdConnection): Promise<void> {
    const expected = this.#last?.clusterId ?? connection.clusterId;
    try {
      if (connection.clusterId !== expected) {
        const ids = `${connection.clusterId.toString(16)} instead of ${expected.toString(16)}`;
        const fix = "list the endpoints of one cluster only, and restart their clients after a restore";
        const text = `${connection.endpoint.text} is of another cluster (${ids}): ${fix}`;
        this.#options.note(text);
        throw new EtcdFailure("UNAVAILABLE", text, "refused", true);
      }
      await this.#checkRevision(connection);
    } catch (error) {
      connection.close();
      throw error;
    }
  }

  /** A member that is behind may only lag: a linearizable read tells. */
  async #checkRevision(connection: EtcdConnection): Promise<void> {
    const { replaced, barrierKey, connectTimeoutMs } = this.#options;
    const seen = this.#seenRevision;
    if (!replaced || connection.revision >= seen) return;
    const read = rangeMessage({ key: barrierKey, countOnly: true });
    await connection.unary(METHODS.range, read, { timeoutMs: connectTimeoutMs });
    if (connection.revision >= seen) return;
    throw this.#giveUp(`went back from revision ${seen} to ${connection.revision}`);
  }

  /** `ids` are those of all endpoints. While one is silent, the cluster may still be there. */
  #checkCluster(ids: readonly bigint[]): void {
    const [id, ...others] = new Set(ids);
    const expected = this.#last?.clusterId ?? id;
    if (!this.#options.replaced || others.length > 0 || id === expected) return;
    this.#giveUp(`is now cluster ${id!.toString(16)} instead of ${expected!.toString(16)}`);
  }

  #giveUp(change: string): Error {
    const { endpoints, replaced } = this.#options;
    const text = `the store at ${endpoints.map((endpoint) => endpoint.text).join(", ")} ${change}`;
    const reason = new CodedError("UNAVAILABLE", `${text}: it was restored or emptied`);
    if (!this.#closed) replaced?.(reason);
    this.close(reason);
    return reason;
  }

  #use(connection: EtcdConnection): EtcdConnection {
    if (this.#closed) {
      connection.close(this.#closed);
      throw this.#closed;
    }
    this.#revision = this.#seenRevision;
    this.#last = connection;
    this.#failedRounds = 0;
    this.#lastFailure = undefined;
    this.#current = connection;
    connection.onLost((failure) => this.leave(connection, failure));
    this.#options.note(`${connection.endpoint.text} is used`);
    return connection;
  }

  async #pause(): Promise<void> {
    const longest = Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** Math.min(this.#failedRounds - 1, 10));
    const ms = longest * (0.5 + this.#options.random.next() / 2);
    // Unlike the clock's, this timer keeps the process alive: a call is in flight.
    await pause(ms);
  }

  /** Waits for the search, at most until the caller's timeout. */
  #within(search: Promise<EtcdConnection>, end: number, signal?: AbortSignal): Promise<EtcdConnection> {
    const { clock } = this.#options;
    return new Promise((resolve, reject) => {
      const over = (error: Error): void => {
        done();
        reject(error);
      };
      const timer = clock.setTimer(Math.max(0, end - clock.now()), () => over(this.overdue()));
      const abort = (): void => over(signal!.reason as Error);
      const done = (): void => {
        timer.cancel();
        signal?.removeEventListener("abort", abort);
      };
      signal?.addEventListener("abort", abort, { once: true });
      search.then((connection) => {
        done();
        resolve(connection);
      }, over);
    });
  }
}

/** The one error code that tells a watch's owner to restart it. */
function unavailable(reason: Error): EtcdFailure {
  if (reason instanceof EtcdFailure && reason.code === "UNAVAILABLE") return reason;
  return new EtcdFailure("UNAVAILABLE", reason.message, "unknown", true, reason);
}
