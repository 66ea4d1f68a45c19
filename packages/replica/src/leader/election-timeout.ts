/**
 * How much silence of its leader a follower bears, from what it has measured:
 *
 *   max(least, heartbeat + 3 x worst delay) + 2 x (usual round trip + usual sync), at most `electionMs`
 *
 * A delay is a message of the leader that came late, or a stall of this process. Round trips and syncs are
 * what an election costs: the dearer it is, the longer waiting pays. Safety never depends on this number.
 */
import type { ReplicaTimes } from "../replica-times.ts";

/** The next delay may be so many times the worst that is remembered. */
const DELAY_MARGIN = 3;
/** The worst delay counts half after this time. */
const HALF_LIFE_MS = 30_000;
/** A delay that has come in two such spans is the machine's way, and counts half only after this time. */
const RECURRING_HALF_LIFE_MS = 900_000;
/** A member loads and compiles code for so long: its delays of that time end with it. */
const START_MS = 3000;
/** Two outages within this time are a habit. */
const HABIT_MS = 10_000;
/** What is usual moves by at most this with a sample, so that it follows the median and no outlier. */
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
  /** How long the present span has lasted, its worst delay, and the two worst of the spans before. */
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
   * Something came so much too late. What the timeout would not have borne was an outage: that counts only
   * where it happens again, and a longer timeout would bear it.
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
      if (sinceMs > HABIT_MS) return;
    }
    this.#delayMs = ms;
  }

  roundTrip(ms: number): void {
    this.#roundTripMs = towards(this.#roundTripMs, ms);
  }

  synced(ms: number): void {
    this.#syncMs = towards(this.#syncMs, ms);
  }

  /** So much time has gone by. */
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
