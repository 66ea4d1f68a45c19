/**
 * Fair scheduling of large responses: together they send a bounded number of bytes per turn of the event
 * loop, in FIFO order, so that small requests wait for one piece and not for one piece of each list.
 *
 *   three lists, pieces of 128 KiB:  turn 1: a  turn 2: b  turn 3: c  turn 4: a ...
 *
 * A busy server has few turns, so the bytes grow with their length: lists then get about a quarter of it.
 * While connections wait to be accepted, turns must be short, and only one in eight has a piece.
 */
import type { Clock } from "@quorate/base";

/** Bytes of a short turn; a piece that is larger has a turn of its own. */
const TURN_BYTES = 128 * 1024;
/** Bound: more for each millisecond that the last turn took. Sending a megabyte takes two or three. */
const LONG_TURN = { bytesPerMs: 96 * 1024, bytesMax: 1024 * 1024 } as const;
const HELD_BACK_TURNS = 8;
/** With its frame headers, a piece fits the bytes of a short turn and a pooled block of that size. */
export const PIECE_BYTES_MAX = TURN_BYTES - 2 * 1024;

/** The lane of one event loop. */
export class BulkLane {
  /** Set while connections wait to be accepted. */
  isHeldBack = false;
  readonly #waiting: { readonly bytes: number; readonly go: () => void }[] = [];
  readonly #clock: Pick<Clock, "now">;
  #spentBytes = 0;
  #turnBytes = TURN_BYTES;
  #isCounting = false;
  #skippedTurns = 0;

  constructor(clock: Pick<Clock, "now"> = performance) {
    this.#clock = clock;
  }

  /** Undefined where a piece may be sent at once; else resolves in the turn in which it may. */
  next(bytes: number): Promise<void> | undefined {
    if (this.#waiting.length === 0 && this.#hasRoom(bytes) && !this.isHeldBack) {
      this.#spend(bytes);
      return undefined;
    }
    // Makes sure that a next turn is scheduled.
    this.#spend(0);
    return new Promise((go) => this.#waiting.push({ bytes, go }));
  }

  #hasRoom(bytes: number): boolean {
    return this.#spentBytes === 0 || this.#spentBytes + bytes <= this.#turnBytes;
  }

  #spend(bytes: number): void {
    this.#spentBytes += bytes;
    if (this.#isCounting) return;
    this.#isCounting = true;
    const beganMs = this.#clock.now();
    setImmediate(() => this.#nextTurn(this.#clock.now() - beganMs));
  }

  #nextTurn(lastMs: number): void {
    if (this.isHeldBack && this.#waiting.length > 0 && ++this.#skippedTurns % HELD_BACK_TURNS !== 0) {
      setImmediate(() => this.#nextTurn(0));
      return;
    }
    const earned = this.#waiting.length > 0 && !this.isHeldBack ? lastMs * LONG_TURN.bytesPerMs : 0;
    this.#turnBytes = Math.min(LONG_TURN.bytesMax, Math.max(TURN_BYTES, earned));
    this.#isCounting = false;
    this.#spentBytes = 0;
    for (;;) {
      const first = this.#waiting[0];
      if (first === undefined || !this.#hasRoom(first.bytes)) return;
      this.#waiting.shift();
      this.#spend(first.bytes);
      first.go();
    }
  }
}

/** One for all responses of this thread. */
export const bulkLane = new BulkLane();
