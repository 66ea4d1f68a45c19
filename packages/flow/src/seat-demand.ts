/**
 * The seat demand of a priority level: mean, standard deviation and peak of a period, and a smoothed value
 * that rises at once and decays slowly. Borrowing is based on it.
 */

/** The decay of the smoothed value per period: a half-life of five minutes. */
const KEPT = 0.977;

/** The demand of one level. */
export class SeatDemand {
  average = 0;
  deviation = 0;
  peak = 0;
  smoothed = 0;
  #ms = 0;
  #sum = 0;
  #squares = 0;

  /** Records a demand of `seats` for this duration. */
  lasted(ms: number, seats: number): void {
    this.#ms += ms;
    this.#sum += ms * seats;
    this.#squares += ms * seats * seats;
  }

  /** Ends a period whose highest demand was `peak`. */
  turn(peak: number): void {
    this.peak = peak;
    if (this.#ms > 0) {
      this.average = this.#sum / this.#ms;
      this.deviation = Math.sqrt(Math.max(0, this.#squares / this.#ms - this.average ** 2));
      const envelope = this.average + this.deviation;
      this.smoothed = Math.max(envelope, KEPT * this.smoothed + (1 - KEPT) * envelope);
    }
    this.#ms = 0;
    this.#sum = 0;
    this.#squares = 0;
  }
}
