/**
 * The timeouts of one connection attempt. Each step has its own, so that a slow DNS lookup takes no time from
 * the TCP handshake, nor that from the TLS and peer handshakes, which are up to three more round trips.
 */
import type { LookupFunction, Socket } from "node:net";
import type { Clock, Timer } from "@quorate/base";
import { ADDRESS_TIMEOUT_MS, CONNECT_TIMEOUT_MS } from "./peer-socket.ts";

/** The target of the attempt, and its base timeout. */
export interface ConnectDeadlineOptions {
  readonly clock: Clock;
  readonly url: string;
  /** The idle timeout of an established connection; all timeouts grow with it. */
  readonly silenceMs: number;
  readonly socket: () => Socket;
}

/** Destroys the socket where a step takes too long, until `cancel`. */
export class ConnectDeadline {
  readonly #options: ConnectDeadlineOptions;
  #timer: Timer | undefined;
  #isCancelled = false;

  constructor(options: ConnectDeadlineOptions) {
    this.#options = options;
    this.#awaitConnection(1);
  }

  /** Wraps a lookup so that the connect timeout starts when it ends. */
  timed(lookup: LookupFunction): LookupFunction {
    return (host, options, done) => {
      const { silenceMs } = this.#options;
      this.#after(silenceMs, () =>
        this.#fail(`the name ${host} is not resolved after ${silenceMs / 1000} s`),
      );
      lookup(host, options, (error, found, family) => {
        this.#awaitConnection(Array.isArray(found) ? found.length : 1);
        done(error, found, family);
      });
    };
  }

  cancel(): void {
    this.#isCancelled = true;
    this.#timer?.cancel();
  }

  /**
   * The kernel retransmits a SYN after a second, then with exponential backoff: a new attempt finds a
   * recovered path sooner.
   */
  #awaitConnection(addresses: number): void {
    const { silenceMs, socket, url } = this.#options;
    const fail = (): void => this.#fail(`no response from ${url}`);
    this.#after(addresses * Math.max(ADDRESS_TIMEOUT_MS, silenceMs / 2), () => {
      if (socket().connecting) fail();
      else this.#after(Math.max(CONNECT_TIMEOUT_MS, 1.5 * silenceMs), fail);
    });
  }

  #after(ms: number, run: () => void): void {
    this.#timer?.cancel();
    if (!this.#isCancelled) this.#timer = this.#options.clock.setTimer(ms, run);
  }

  #fail(reason: string): void {
    this.#options.socket().destroy(new Error(reason));
  }
}
