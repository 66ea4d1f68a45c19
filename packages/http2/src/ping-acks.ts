/**
 * Acknowledges a client's pings: at once, except for grpc-go's BDP (bandwidth-delay product) ping.
 *
 * Compat: grpc-go sends a BDP ping on the next data after each acknowledgement, so once per short response,
 * which costs both sides two more event loop turns. It serves only to grow windows. While no data waits for a
 * window, its acknowledgement is delayed briefly.
 */
import { FLAG } from "./frame.ts";
import type { Outbox } from "./outbox.ts";

const GAUGE = Buffer.from([2, 4, 16, 16, 9, 14, 7, 7]);
const GAUGE_PAUSE_MS = 50;

/** The ping handling of one connection. */
export class PingAcks {
  readonly #out: Outbox;
  #held: NodeJS.Timeout | undefined;

  constructor(out: Outbox) {
    this.#out = out;
  }

  /** `isDataWaiting`: the client's windows may be too narrow. */
  acknowledge(payload: Buffer, isDataWaiting: boolean): void {
    if (isDataWaiting || this.#held || !GAUGE.equals(payload)) this.#write(payload);
    else this.#held = setTimeout(() => this.release(), GAUGE_PAUSE_MS).unref();
  }

  /** Acknowledges the delayed ping, if there is one. */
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
