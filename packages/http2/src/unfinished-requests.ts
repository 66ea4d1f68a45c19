/**
 * Requests that we have finished while the client may still be sending them. After an early response the body
 * is read and discarded for a while: a client that is reset at once (curl) gives up before it has read the
 * response. Data for a stream that was reset was in flight and is ignored.
 *
 * Bound: KNOWN_MAX requests, and DISCARD_BYTES_MAX after each early response, while data keeps arriving.
 */
import { H2_ERROR } from "./frame.ts";
import type { H2Stream } from "./h2-stream.ts";

/** How much of an unwanted body is read and discarded, so that the client gets to read its response. */
export const DISCARD_BYTES_MAX = 32 * 1024 * 1024;
const KNOWN_MAX = 1_000;
/** The interval of checks whether a client is still sending. */
export const CHECK_MS = 1_000;
/**
 * A client that has sent nothing for this many checks is waiting for a reset. More than one, since this
 * thread may have been busy.
 */
export const QUIET_CHECKS_MAX = 3;

interface Responded {
  readonly stream: H2Stream;
  bytes: number;
  quietChecks: number;
}

/** Those of one connection. */
export class UnfinishedRequests {
  readonly #responded = new Map<number, Responded>();
  readonly #reset = new Set<number>();
  /** Streams up to this one may have been forgotten. */
  #forgotten = 0;
  readonly #resetStream: (id: number, code: number) => void;
  readonly #emptied: () => void;
  #timer: NodeJS.Timeout | undefined;

  /** `resetStream` resets a stream; `emptied` is called when the last of these requests has ended. */
  constructor(resetStream: (id: number, code: number) => void, emptied: () => void) {
    this.#resetStream = resetStream;
    this.#emptied = emptied;
  }

  /** Whether clients are still sending requests that already have a response. */
  get hasResponded(): boolean {
    return this.#responded.size > 0;
  }

  /** Tracks the stream of a request that got an early response. */
  find(id: number): H2Stream | undefined {
    return this.#responded.get(id)?.stream;
  }

  addResponded(stream: H2Stream): void {
    if (this.#responded.size >= KNOWN_MAX)
      this.#stop(this.#responded.keys().next().value!, H2_ERROR.NO_ERROR);
    this.#responded.set(stream.id, { stream, bytes: 0, quietChecks: 0 });
    this.#timer ??= setInterval(this.#check, CHECK_MS).unref();
  }

  addReset(id: number): void {
    if (this.#reset.size >= KNOWN_MAX) {
      const [oldest] = this.#reset;
      this.#reset.delete(oldest!);
      this.#forgotten = Math.max(this.#forgotten, oldest!);
    }
    this.#reset.add(id);
  }

  /** Handles more data of a request; false if the client had already ended it. */
  more(id: number, bytes: number, isLast: boolean): boolean {
    const responded = this.#responded.get(id);
    if (responded === undefined) {
      if (!this.#reset.has(id)) return id <= this.#forgotten;
      if (isLast) this.#reset.delete(id);
      return true;
    }
    responded.quietChecks = 0;
    responded.bytes += bytes;
    if (isLast) this.ended(id);
    else if (responded.bytes > DISCARD_BYTES_MAX) this.#stop(id, H2_ERROR.NO_ERROR);
    return true;
  }

  /** The client has reset or ended the request. */
  ended(id: number): void {
    if (this.#reset.delete(id) || !this.#responded.delete(id) || this.#responded.size > 0) return;
    this.clear();
    this.#emptied();
  }

  /** The connection is over. */
  clear(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#responded.clear();
  }

  #stop(id: number, code: number): void {
    this.#resetStream(id, code);
    this.ended(id);
    this.addReset(id);
  }

  readonly #check = (): void => {
    for (const [id, responded] of this.#responded) {
      if (++responded.quietChecks > QUIET_CHECKS_MAX) this.#stop(id, H2_ERROR.NO_ERROR);
    }
  };
}
