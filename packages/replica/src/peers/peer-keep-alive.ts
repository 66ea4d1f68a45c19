/**
 * Keep-alive for a peer connection. A pulled cable or a dead machine closes nothing: the kernel retransmits
 * with exponential backoff, until long after the path has recovered. So one end pings on every beat, and the
 * other responds.
 *
 * Beats are counted instead of time, so that a process that was itself stalled reads the responses that
 * arrived meanwhile before it declares the peer dead.
 */
import type { Clock, Timer } from "@quorate/base";

/** Beats without a response until the peer is declared dead. */
const MISSED_MAX = 4;

/** The ping and timeout callbacks. */
export interface PeerKeepAliveOptions {
  readonly clock: Clock;
  /** The idle timeout; it fires within one beat (a quarter of it). */
  readonly silenceMs: number;
  /** The minimum round-trip time. */
  readonly roundTripMs?: number;
  readonly ask: () => void;
  readonly silent: () => void;
}

/** The keep-alive of one connection, from construction until `stop`. */
export class PeerKeepAlive {
  readonly #options: PeerKeepAliveOptions;
  #missed = 0;
  #timer: Timer | undefined;

  constructor(options: PeerKeepAliveOptions) {
    this.#options = options;
    this.#beat();
  }

  /** Whether a response is overdue. */
  get isDoubtful(): boolean {
    const { silenceMs, roundTripMs = 0 } = this.#options;
    return this.#missed > 1 + Math.round(roundTripMs / (silenceMs / MISSED_MAX));
  }

  responded(): void {
    this.#missed = 0;
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #beat(): void {
    const { clock, silenceMs, ask, silent } = this.#options;
    if (this.#missed >= MISSED_MAX) {
      silent();
      return;
    }
    this.#missed++;
    ask();
    this.#timer = clock.setTimer(silenceMs / MISSED_MAX, () => this.#beat());
  }
}
