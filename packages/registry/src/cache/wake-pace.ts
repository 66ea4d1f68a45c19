/**
 * Paces the wake-ups of watchers: immediate when idle, delayed while waking is expensive. Events that arrive
 * meanwhile are batched into one write to each watcher; the more watchers, the more that saves.
 *
 *   waking took 0.1 ms -> the next may come at once; took 1 ms -> not before 8 ms; took 5 ms -> 10 ms
 *   waking the kube-proxies of 5,000 nodes took 100 ms -> not before 200 ms
 */
import type { Clock } from "@quorate/base";

/** The pause as a multiple of the time that waking took. Sending the writes takes as long again. */
const PAUSE_FACTOR = 8;
/** Bound: the latency that this pause adds to an event. */
const PAUSE_MS_MAX = 10;
/** A fan-out to thousands of watchers leaves two thirds of the thread to requests. */
const FAN_OUT_FACTOR = 2;
/** A longer pause saves only the write to each watcher, so a few expensive watchers don't get one. */
const FAN_OUT_MS_PER_WATCHER = 0.1;
/** Bound: the latency that the pause after a fan-out adds to an event. */
const FAN_OUT_MS_MAX = 500;
/** Shorter ones are not worth a timer. */
const PAUSE_MS_MIN = 1;

/** Decides when the next round of waking begins. */
export class WakePace {
  readonly #clock: Clock;
  #notBefore = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `round` when the pause after the last round is over, never before the next turn. */
  schedule(round: () => void): void {
    const pause = this.#notBefore - this.#clock.now();
    if (pause < PAUSE_MS_MIN) setImmediate(round);
    else this.#clock.setTimer(pause, round);
  }

  /** A round that began at `startMs` has ended, and has woken so many watchers. */
  ended(startMs: number, watchers: number): void {
    const now = this.#clock.now();
    const tookMs = now - startMs;
    const short = Math.min(tookMs * PAUSE_FACTOR, PAUSE_MS_MAX);
    const long = Math.min(tookMs * FAN_OUT_FACTOR, watchers * FAN_OUT_MS_PER_WATCHER, FAN_OUT_MS_MAX);
    this.#notBefore = now + Math.max(short, long);
  }

  now(): number {
    return this.#clock.now();
  }
}
