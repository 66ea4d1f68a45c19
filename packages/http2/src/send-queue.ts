/** Bytes of one stream that wait for the client's window or for the socket. */

/** Bound: queued bytes above which the stream's owner gets backpressure. */
const HIGH_BYTES = 64 * 1024;

/** The queue of one stream; made once something has to wait. */
export class SendQueue {
  readonly #parts: Buffer[] = [];
  readonly #releases: ((() => void) | undefined)[] = [];
  /** Where in the first part the next byte is. */
  #at = 0;
  #length = 0;
  /** The owner got backpressure and has not been resumed yet. */
  isBlocked = false;
  /** When bytes last left, or began to wait; the sender sets it. */
  movedAtMs = 0;

  /** Bytes that wait. */
  get length(): number {
    return this.#length;
  }

  /** `release` is called once the bytes have left, and never where they can't any more. */
  push(bytes: Buffer, release: (() => void) | undefined): void {
    this.#parts.push(bytes);
    this.#releases.push(release);
    this.#length += bytes.length;
  }

  /** Whether the owner is to wait. Only `unblock` ends that, since another of its writers may be waiting. */
  block(): boolean {
    this.isBlocked ||= this.#length > HIGH_BYTES;
    return this.isBlocked;
  }

  /** True once, when a paused owner may resume. */
  unblock(): boolean {
    if (!this.isBlocked || this.#length > HIGH_BYTES / 2) return false;
    this.isBlocked = false;
    return true;
  }

  /** The next bytes, of one part and at most this many. */
  next(bytesMax: number): Buffer {
    const first = this.#parts[0]!;
    return this.#at === 0 && first.length <= bytesMax ? first : first.subarray(this.#at, this.#at + bytesMax);
  }

  /** This many of them have been copied. */
  taken(bytes: number): void {
    this.#at += bytes;
    this.#length -= bytes;
    if (this.#at < this.#parts[0]!.length) return;
    this.#at = 0;
    this.#parts.shift();
    this.#releases.shift()?.();
  }

  /** Drops the queued bytes; returns how many there were. */
  clear(): number {
    const length = this.#length;
    this.#parts.length = 0;
    this.#releases.length = 0;
    this.#length = 0;
    return length;
  }
}
