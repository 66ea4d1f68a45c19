/**
 * The adaptive election timeout, computed from a follower's measurements:
 *
 *   max(least, heartbeat + 3 x worst delay) + 2 x (median round trip + median sync), at most `electionMs`
 *
 * A delay is a late message from the leader, or a stall of this process. Round trips and fsyncs are the cost
 * of an election: the higher it is, the longer waiting pays. Safety never depends on this number.
 */
import type { ReplicaTimes } from "../replica-times.ts";

/** The next delay may be this many times the worst recorded one. */
const DELAY_MARGIN = 3;
/** The half-life of the worst delay. */
const HALF_LIFE_MS = 30_000;
/** A delay that occurred in two such periods is recurring, and has this longer half-life. */
const RECURRING_HALF_LIFE_MS = 900_000;
/** Warm-up: a member loads and compiles code for this long, and those delays are forgotten afterwards. */
const START_MS = 3000;
/** Two outages within this time count as recurring. */
const RECURRENCE_MS = 10_000;
/** An estimate moves by at most this per sample, so that it tracks the median and ignores outliers. */
const STEP_MS = 2;

function towards(usualMs: number, sampleMs: number): number {
  return usualMs + Math.max(-STEP_MS, Math.min(STEP_MS, sampleMs - usualMs));
}

type Bounds = Pick<ReplicaTimes, "heartbeatMs" | "electionMsMin" | "electionMs">;

/** The election timeout of one member. */
export class ElectionTimeout {
  readonly #bounds: Bounds;
  #isStarting = true;
  #delayMs = 0;
  /** The age of the current period, its worst delay, and the two worst of earlier periods. */
  #spanMs = 0;
  #spanDelayMs = 0;
  #onceMs = 0;
  #twiceMs = 0;
  #sinceOutageMs = Number.POSITIVE_INFINITY;
  #roundTripMs = 0;
  #syncMs = 0;

  constructor(bounds: Bounds) {
    this.#bounds = bounds;
  }

  get ms(): number {
    const { heartbeatMs, electionMsMin, electionMs } = this.#bounds;
    const delayMs = Math.max(this.#delayMs, this.#twiceMs);
    const silenceMs = Math.max(electionMsMin, heartbeatMs + DELAY_MARGIN * delayMs);
    return Math.min(electionMs, silenceMs + 2 * (this.#roundTripMs + this.#syncMs));
  }

  /**
   * Records a delay. One above the timeout was an outage: it counts only if it recurs, and if a longer
   * timeout would tolerate it.
   */
  delayed(ms: number): void {
    if (ms <= 0) return;
    const { heartbeatMs, electionMs } = this.#bounds;
    if (heartbeatMs + ms >= electionMs) return;
    this.#spanDelayMs = Math.max(this.#spanDelayMs, ms);
    if (ms <= this.#delayMs) return;
    if (heartbeatMs + ms > this.ms) {
      const sinceMs = this.#sinceOutageMs;
      this.#sinceOutageMs = 0;
      if (sinceMs > RECURRENCE_MS) return;
    }
    this.#delayMs = ms;
  }

  roundTrip(ms: number): void {
    this.#roundTripMs = towards(this.#roundTripMs, ms);
  }

  synced(ms: number): void {
    this.#syncMs = towards(this.#syncMs, ms);
  }

  /** Decays the recorded delays by the elapsed time. */
  age(ms: number): void {
    this.#sinceOutageMs += ms;
    this.#delayMs *= 0.5 ** (ms / HALF_LIFE_MS);
    this.#spanMs += ms;
    if (this.#isStarting && this.#spanMs >= START_MS) {
      this.#isStarting = false;
      this.#delayMs = 0;
      this.#spanDelayMs = 0;
      this.#sinceOutageMs = Number.POSITIVE_INFINITY;
    }
    if (this.#spanMs < HALF_LIFE_MS) return;
    const left = 0.5 ** (this.#spanMs / RECURRING_HALF_LIFE_MS);
    this.#twiceMs = left * Math.max(this.#twiceMs, Math.min(this.#onceMs, this.#spanDelayMs));
    this.#onceMs = left * Math.max(this.#onceMs, this.#spanDelayMs);
    this.#spanMs = 0;
    this.#spanDelayMs = 0;
  }
}
