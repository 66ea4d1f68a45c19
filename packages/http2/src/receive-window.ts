/**
 * The receive window of a stream or a connection (HTTP/2 flow control). Processed bytes are returned to the
 * client in batches.
 */

/** One window. */
export class ReceiveWindow {
  readonly #returnBytes: number;
  #left: number;
  /** Received, not yet processed. */
  #held = 0;
  /** Processed, not yet returned. */
  #unreturned = 0;

  /** A window update is due once `returnBytes` have been processed. */
  constructor(bytes: number, returnBytes: number) {
    this.#left = bytes;
    this.#returnBytes = returnBytes;
  }

  /** Bytes that are not yet processed. */
  get held(): number {
    return this.#held;
  }

  /** Records received bytes; false if they exceed the window. */
  take(bytes: number): boolean {
    this.#left -= bytes;
    this.#held += bytes;
    return this.#left >= 0;
  }

  /** Records processed bytes; returns the window increment to send now. */
  give(bytes: number): number {
    this.#held -= bytes;
    this.#unreturned += bytes;
    if (this.#unreturned < this.#returnBytes) return 0;
    const returned = this.#unreturned;
    this.#left += returned;
    this.#unreturned = 0;
    return returned;
  }
}
