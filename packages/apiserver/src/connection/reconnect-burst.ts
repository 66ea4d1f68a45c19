/**
 * Lets connections in first when many clients reconnect at once. Only a few are accepted in each turn of the
 * event loop, so each kubelet would wait for the lists and watches of all before it, and miss its lease
 * renewal. While connections queue, a crowd of new lists and watches is therefore put off, and those under
 * way are slowed down; all other requests go on.
 */
import type { Clock } from "@quorate/base";
import type { RequestStream } from "@quorate/http2";
import { type BulkLane, bulkLane } from "../response/bulk-lane.ts";

/** So many new connections, without a turn that has none, mean that more are queued. */
const BURST_CONNECTIONS = 8;
/** A burst that lasts this long is a backlog: connections arrive faster than they are accepted. */
const BACKLOG_MS = 200;
/** So many lists and watches of a turn start at once while none waits: kubectl beside one-shot clients. */
const AT_ONCE_MAX = 4;
/** After this long, requests that were put off start although connections still queue. */
const DELAY_MS = 2_000;
/** Bound: requests that were put off and start in one turn. */
const STARTED_MAX = 32;
/** The same while connections queue, for each handshake that the turn has completed, or for one. */
const STARTED_PER_CONNECTION = 2;
/** The lists of a burst arrive after its handshakes: for this long they still start STARTED_MAX at a time. */
const AFTERMATH_MS = 2_000;
const COLLECTION_QUERY = /[?&](watch|limit|fieldSelector|labelSelector)=/;

interface Delayed {
  readonly request: RequestStream;
  readonly sinceMs: number;
}

/** Called for each request of either protocol. `waitedMs`: how long it was put off. */
export type RequestHandler = (request: RequestStream, waitedMs?: number) => void;

/** Stands between a listener and its request handler. */
export class ReconnectBurst {
  /** Called in each turn in which connections have queued for a while. */
  onBacklog: (() => void) | undefined;
  readonly #serve: RequestHandler;
  readonly #clock: Pick<Clock, "now">;
  readonly #lane: Pick<BulkLane, "isHeldBack">;
  /** Bound: the concurrent streams of the open connections. */
  #delayed: Delayed[] = [];
  #started = 0;
  #atOnce = 0;
  #inARow = 0;
  #burstSinceMs = 0;
  #accepted = 0;
  #secured = 0;
  /** 0 unless a burst is under way or has just ended. */
  #pacedUntilMs = 0;
  #isScheduled = false;

  /** `serve` must not throw. */
  constructor(
    serve: RequestHandler,
    clock: Pick<Clock, "now"> = performance,
    lane: Pick<BulkLane, "isHeldBack"> = bulkLane,
  ) {
    this.#lane = lane;
    this.#serve = serve;
    this.#clock = clock;
  }

  /** The listener has accepted a connection, or taken one from its own queue. */
  accepted(): void {
    this.#accepted++;
    this.#schedule();
  }

  /** A connection has completed its handshake. */
  secured(): void {
    if (this.#isScheduled) this.#secured++;
  }

  /** Serves the request, now or later. */
  readonly request = (request: RequestStream): void => {
    if (this.#pacedUntilMs > 0 && this.#clock.now() >= this.#pacedUntilMs) this.#pacedUntilMs = 0;
    const isPaced = this.#pacedUntilMs > 0 && request.method === "GET" && COLLECTION_QUERY.test(request.url);
    if (isPaced) this.#schedule();
    if (isPaced && (this.#delayed.length > 0 || this.#atOnce++ >= AT_ONCE_MAX))
      this.#delayed.push({ request, sinceMs: this.#clock.now() });
    else this.#serve(request);
  };

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(this.#onTurnEnd);
  }

  readonly #onTurnEnd = (): void => {
    this.#isScheduled = false;
    const [accepted, secured] = [this.#accepted, this.#secured];
    this.#accepted = 0;
    this.#secured = 0;
    this.#atOnce = 0;
    if (this.#inARow === 0) this.#burstSinceMs = this.#clock.now();
    // Several connections in one turn tell as much as several turns with one each.
    this.#inARow = accepted > 0 ? this.#inARow + accepted : 0;
    const isCrowded = this.#inARow >= BURST_CONNECTIONS;
    this.#lane.isHeldBack = isCrowded;
    if (isCrowded) this.#pacedUntilMs = this.#clock.now() + AFTERMATH_MS;
    if (isCrowded && this.#clock.now() - this.#burstSinceMs >= BACKLOG_MS) this.onBacklog?.();
    let left = isCrowded ? STARTED_PER_CONNECTION * Math.max(1, secured) : STARTED_MAX;
    while (left > 0 && this.#started < this.#delayed.length) {
      const { request, sinceMs } = this.#delayed[this.#started]!;
      const waitedMs = this.#clock.now() - sinceMs;
      if (isCrowded && waitedMs < DELAY_MS) break;
      this.#started++;
      if (request.sink.destroyed) continue;
      left--;
      this.#serve(request, waitedMs);
    }
    if (this.#started > 0 && this.#started * 2 >= this.#delayed.length) {
      this.#delayed = this.#delayed.slice(this.#started);
      this.#started = 0;
    }
    if (this.#inARow > 0 || this.#delayed.length > 0) this.#schedule();
  };
}
