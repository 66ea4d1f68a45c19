/**
 * The lifecycle of a server, from the open port to the last closed connection. Graceful shutdown has
 * kube-apiserver's order: readiness fails, no new connections, GOAWAY, watches end, then tunnels, and
 * requests in flight finish or are aborted after the grace period.
 */
import type { Clock } from "@quorate/base";
import type { HealthCheck, RunningApiServer, StopOptions } from "./api-server-options.ts";
import type { InFlightFilter } from "./chain/in-flight-filter.ts";
import type { SecureListener } from "./connection/secure-listener.ts";
import type { Limits } from "./limits.ts";
import type { WatchTracker } from "./verbs/watch-tracker.ts";

const GRACE_MS = 10_000;
/** How long tunnels may take to end by themselves: a copy that is almost done. */
const TUNNEL_MS = 2_000;
/** How long clients may take to read the last responses and to close their connections. */
const LINGER_MS = 500;

/** Runs one server, once. */
export class ServerLifecycle {
  readonly #clock: Clock;
  readonly #inFlight: InFlightFilter;
  readonly #watches: WatchTracker;
  readonly #limits: Limits;
  #isStopping = false;
  #stopped: Promise<void> | undefined;

  constructor(clock: Clock, inFlight: InFlightFilter, watches: WatchTracker, limits: Limits) {
    this.#limits = limits;
    this.#clock = clock;
    this.#inFlight = inFlight;
    this.#watches = watches;
  }

  /** Fails as soon as shutdown has begun. */
  readonly readiness: HealthCheck = {
    name: "shutdown",
    kinds: ["readyz"],
    check: () => {
      if (this.#isStopping) throw new Error("the server is shutting down");
    },
  };

  run(
    listener: SecureListener,
    host: string,
    port: number,
  ): Omit<RunningApiServer, "metrics" | "resetMetrics" | "renewTls" | "flows" | "requests" | "activity"> {
    let end: (error: Error | undefined) => void;
    const ended = new Promise<Error | undefined>((resolve) => {
      end = resolve;
    });
    listener.onError((error) => end(error));
    return {
      port,
      url: `https://${host.includes(":") ? `[${host}]` : host}:${port}`,
      ended,
      stop: (options) => {
        this.#stopped ??= this.#stop(listener, options).then(() => end(undefined));
        return this.#stopped;
      },
    };
  }

  async #stop(listener: SecureListener, { graceMs = GRACE_MS }: StopOptions = {}): Promise<void> {
    this.#isStopping = true;
    const drained = this.#inFlight.drain();
    const { shutdownSendsRetryAfter, watchTerminationMs } = this.#limits;
    let closed = shutdownSendsRetryAfter ? undefined : listener.stopAccepting();
    this.#watches.close(watchTerminationMs);
    await this.#within(drained, Math.min(TUNNEL_MS, graceMs / 2));
    this.#inFlight.endTunnels();
    await this.#within(drained, graceMs);
    this.#inFlight.abortAll();
    closed ??= listener.stopAccepting();
    await this.#within(closed, LINGER_MS);
    listener.destroyAll();
    await closed;
  }

  /** Resolves when `done` does, or after `limitMs`. */
  #within(done: Promise<void>, limitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(limitMs, resolve);
      void done.then(() => {
        timer.cancel();
        resolve();
      });
    });
  }
}
