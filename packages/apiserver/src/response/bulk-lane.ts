/**
 * Fair scheduling of large responses: together they send a bounded number of bytes per turn of the event
 * loop, in FIFO order, so that small requests wait for one piece and not for one piece of each list.
 *
 *   three lists, pieces of 128 KiB:  turn 1: a  turn 2: b  turn 3: c  turn 4: a ...
 *
 * A busy server has few turns, so the bytes grow with their length: lists then get about a quarter of it.
 */
import type { Clock } from "@quorate/base";

/** Bytes of a short turn; a piece that is larger has a turn of its own. */
const TURN_BYTES = 128 * 1024;
/** Bound: more for each millisecond that the last turn took. Sending a megabyte takes two or three. */
const LONG_TURN = { bytesPerMs: 96 * 1024, bytesMax: 1024 * 1024 } as const;
/** With its frames a piece fits one block of its connection: several would be copied into one. */
export const PIECE_BYTES_MAX = TURN_BYTES - 2 * 1024;

/** The lane of one event loop. */
export class BulkLane {
  readonly #waiting: { readonly bytes: number; readonly go: () => void }[] = [];
  readonly #clock: Pick<Clock, "now">;
  #spentBytes = 0;
  #turnBytes = TURN_BYTES;
  #isCounting = false;

  constructor(clock: Pick<Clock, "now"> = performance) {
    this.#clock = clock;
  }

  /** Undefined where a piece may be sent at once; else resolves in the turn in which it may. */
  next(bytes: number): Promise<void> | undefined {
    if (this.#waiting.length === 0 && this.#hasRoom(bytes)) {
      this.#spend(bytes);
      return undefined;
    }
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
    const earned = this.#waiting.length > 0 ? lastMs * LONG_TURN.bytesPerMs : 0;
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
