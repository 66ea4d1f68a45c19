/**
 * The watches of one connection, each on its own stream: a progress notification then concerns that watch
 * alone, and an unsynced watch blocks no other.
 */
import type { Clock } from "@quorate/base";
import type { Revision, Watch, WatchRequest, WatchSink } from "@quorate/mvcc";
import { EtcdFailure } from "./etcd-failure.ts";
import type { WatchRpc } from "./etcd-stream.ts";
import { type ProgressMark, withMark } from "./progress-mark.ts";
import { WatchCall } from "./watch-call.ts";

/** What the watches of a connection need of it. */
export interface WatchSetOptions {
  readonly open: () => WatchRpc;
  /** Called when a stream failed in a way that makes the connection useless; it closes the set. */
  readonly failed: (failure: EtcdFailure) => void;
  readonly clock: Clock;
  readonly endpoint: string;
  /** Set if the store's progress notifications are unreliable; known after the first Status call. */
  readonly mark: () => ProgressMark | undefined;
}

/** All watches of one connection. */
export class WatchSet {
  readonly #options: WatchSetOptions;
  readonly #calls = new Set<WatchCall>();
  #closed: Error | undefined;

  constructor(options: WatchSetOptions) {
    this.#options = options;
  }

  /** Starts a watch; the sink is not called within this call. */
  watch(request: WatchRequest, sink: WatchSink): Watch {
    if (this.#closed) {
      const reason = this.#closed;
      queueMicrotask(() => sink.closed(reason));
      return { cancel: () => {}, requestProgress: () => {}, isBehind: () => false };
    }
    const mark = this.#options.mark();
    const [asked, given] = mark ? withMark(request, sink, mark.key) : [request, sink];
    const call = new WatchCall(this.#options.open(), asked, given, {
      ...this.#options,
      mark,
      ended: () => this.#calls.delete(call),
    });
    this.#calls.add(call);
    return call;
  }

  /** The watches that are open now: the response to a call made now must wait for them. */
  now(): readonly WatchCall[] {
    return this.#calls.size === 0 ? NONE : [...this.#calls];
  }

  /**
   * Resolves when the store has created all of `calls`, so that later writes reach them. One that is not
   * created within `limitMs` is closed with UNAVAILABLE.
   */
  async known(calls: readonly WatchCall[], limitMs: number): Promise<void> {
    for (const call of calls) {
      if (call.isKnown) continue;
      const text = `the store did not start the watch in time (${this.#options.endpoint})`;
      const timer = this.#options.clock.setTimer(limitMs, () =>
        call.end(new EtcdFailure("UNAVAILABLE", text, "unknown", true)),
      );
      await call.known;
      timer.cancel();
    }
  }

  /**
   * Resolves when `calls` have delivered all up to `revision`. One that does not within `limitMs` is closed
   * with UNAVAILABLE, so that its owner restarts it.
   */
  async reached(calls: readonly WatchCall[], revision: Revision, limitMs: number): Promise<void> {
    for (const call of calls) {
      if (call.hasReached(revision)) continue;
      const timer = this.#options.clock.setTimer(limitMs, () =>
        call.end(behind(this.#options.endpoint, revision)),
      );
      await call.reach(revision);
      timer.cancel();
    }
  }

  /** Ends all watches with `reason`; no more can be started. */
  close(reason: Error): void {
    this.#closed ??= reason;
    for (const call of this.#calls) call.end(reason);
  }
}

const NONE: readonly WatchCall[] = [];

function behind(endpoint: string, revision: Revision): EtcdFailure {
  const text = `the watch did not reach revision ${revision} in time (${endpoint})`;
  return new EtcdFailure("UNAVAILABLE", text, "unknown", true);
}
