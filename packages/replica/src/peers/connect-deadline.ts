/**
 * The time limits of one connection attempt. Each step has its own, so that a slow lookup takes nothing from
 * TCP's handshake, nor that from those of TLS and the peer protocol, which are up to three more round trips.
 */
import type { LookupFunction, Socket } from "node:net";
import type { Clock, Timer } from "@quorate/base";
import { ADDRESS_TIMEOUT_MS, CONNECT_TIMEOUT_MS } from "./peer-socket.ts";

/** What is waited for, and how patiently. */
export interface ConnectDeadlineOptions {
  readonly clock: Clock;
  readonly url: string;
  /** The silence that an established connection bears: with a longer one, all limits are longer. */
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

  /** The same lookup, with the limit of the connection counted from its end. */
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
   * The system would send its SYN again after a second, then after ever longer times: a path that is free
   * again meanwhile is found sooner by a new attempt.
   */
  #awaitConnection(addresses: number): void {
    const { silenceMs, socket, url } = this.#options;
    const fail = (): void => this.#fail(`no answer from ${url}`);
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
