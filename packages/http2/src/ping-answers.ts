/**
 * Answers a client's pings: at once, but for the one by which grpc-go gauges the way.
 *
 * Compat: grpc-go sends that one behind the next data whenever the last was answered, so with every short
 * answer, which costs both sides two more turns. It serves only to widen windows. While nothing waits for a
 * window, it is answered a moment later.
 */
import { FLAG } from "./frame.ts";
import type { Outbox } from "./outbox.ts";

const GAUGE = Buffer.from([2, 4, 16, 16, 9, 14, 7, 7]);
const GAUGE_PAUSE_MS = 50;

/** Of one connection. */
export class PingAnswers {
  readonly #out: Outbox;
  #held: NodeJS.Timeout | undefined;

  constructor(out: Outbox) {
    this.#out = out;
  }

  /** `isDataWaiting`: the client's windows may be too narrow. */
  answer(payload: Buffer, isDataWaiting: boolean): void {
    if (isDataWaiting || this.#held || !GAUGE.equals(payload)) this.#write(payload);
    else this.#held = setTimeout(() => this.release(), GAUGE_PAUSE_MS).unref();
  }

  /** Answers the ping that is held, if there is one. */
  release(): void {
    if (!this.#held) return;
    clearTimeout(this.#held);
    this.#held = undefined;
    this.#write(GAUGE);
  }

  #write(payload: Buffer): void {
    this.#out.frames.ping(payload, FLAG.ACK);
    this.#out.flushSoon();
  }
}
