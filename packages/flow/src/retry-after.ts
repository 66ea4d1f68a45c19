/**
 * The Retry-After of a 429 response: it grows while many requests are rejected, and shrinks second by second
 * afterwards. This is kube-apiserver's rule, modelled on TCP congestion control.
 */

const SECONDS_MAX = 32;
/** This many rejections per second of the delay double it. */
const MANY = 3;

/** The Retry-After state of one priority level. */
export class RetryAfter {
  #seconds = 1;
  #raisedAt = 0;
  /** The second that is being counted, and those before it, the oldest first. */
  #current = -1;
  #count = 0;
  #past: { readonly second: number; readonly count: number }[] = [];

  get seconds(): number {
    return this.#seconds;
  }

  /** Records a rejection at this time. */
  refused(nowMs: number): void {
    const second = Math.floor(nowMs / 1000);
    if (second === this.#current) {
      this.#count++;
      return;
    }
    if (this.#count > 0) this.#past.push({ second: this.#current, count: this.#count });
    this.#current = second;
    this.#count = 1;
    this.#past = this.#past.filter((one) => second - one.second <= SECONDS_MAX);
    this.#adapt(second);
  }

  #adapt(second: number): void {
    const pause = this.#seconds;
    const recent = this.#past.filter((one) => second - one.second <= pause);
    const count = recent.reduce((sum, one) => sum + one.count, 0);
    if (count >= MANY * pause && second - this.#raisedAt >= pause) {
      this.#seconds = Math.min(pause * 2, SECONDS_MAX);
      this.#raisedAt = second;
    } else if (count < pause && pause > 1) this.#seconds--;
  }
}
