/**
 * Lets connections in first when many clients reconnect at once. Node accepts one connection per turn of the
 * event loop, so each kubelet would wait for the lists and watches of all before it, and miss its lease
 * renewal. While connections queue, lists and watches are therefore put off; all other requests go on.
 */
import type { Clock } from "@quorate/base";
import type { RequestStream } from "@quorate/http2";

/** So many turns in a row with a new connection mean that more are queued. */
const BURST_TURNS = 8;
/** Bound: how long a request is put off, however many connections arrive. */
const DELAY_MS_MAX = 2_000;
/** Bound: requests that were put off and start in one turn. */
const STARTED_MAX = 32;
const COLLECTION_QUERY = /[?&](watch|limit|fieldSelector|labelSelector)=/;

interface Delayed {
  readonly request: RequestStream;
  readonly untilMs: number;
}

/** Stands between a listener and its request handler. */
export class ReconnectBurst {
  readonly #serve: (request: RequestStream) => void;
  readonly #clock: Pick<Clock, "now">;
  /** Bound: the concurrent streams of the connections that arrive in DELAY_MS_MAX. */
  #delayed: Delayed[] = [];
  #started = 0;
  #acceptingTurns = 0;
  #hasAccepted = false;
  #isScheduled = false;

  /** `serve` must not throw. */
  constructor(serve: (request: RequestStream) => void, clock: Pick<Clock, "now"> = performance) {
    this.#serve = serve;
    this.#clock = clock;
  }

  /** The listener has accepted a connection. */
  accepted(): void {
    this.#hasAccepted = true;
    this.#schedule();
  }

  /** Serves the request, now or later. */
  readonly request = (request: RequestStream): void => {
    const isCrowded = this.#acceptingTurns >= BURST_TURNS;
    if (isCrowded && request.method === "GET" && COLLECTION_QUERY.test(request.url ?? "")) {
      this.#delayed.push({ request, untilMs: this.#clock.now() + DELAY_MS_MAX });
    } else this.#serve(request);
  };

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(this.#onTurnEnd);
  }

  readonly #onTurnEnd = (): void => {
    this.#isScheduled = false;
    this.#acceptingTurns = this.#hasAccepted ? this.#acceptingTurns + 1 : 0;
    this.#hasAccepted = false;
    const dueMs = this.#acceptingTurns >= BURST_TURNS ? this.#clock.now() : Number.POSITIVE_INFINITY;
    const end = Math.min(this.#started + STARTED_MAX, this.#delayed.length);
    while (this.#started < end && this.#delayed[this.#started]!.untilMs <= dueMs) {
      const { request } = this.#delayed[this.#started++]!;
      if (!request.sink.destroyed) this.#serve(request);
    }
    if (this.#started > 0 && this.#started * 2 >= this.#delayed.length) {
      this.#delayed = this.#delayed.slice(this.#started);
      this.#started = 0;
    }
    if (this.#acceptingTurns > 0 || this.#delayed.length > 0) this.#schedule();
  };
}
