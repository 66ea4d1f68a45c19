/**
 * Fair scheduling of large responses: together they send a bounded number of bytes per turn of the event
 * loop, in FIFO order, so that small requests wait for one piece and not for one piece of each list.
 *
 *   three lists, pieces of 128 KiB:  turn 1: a  turn 2: b  turn 3: c  turn 4: a ...
 *
 * A busy server has few turns, so the bytes grow with their length: lists then get about a quarter of it.
 * Each gets a piece, and one of them what is left. With equal shares all would reach their timeout together,
 * and so would their retries. That one is the newest, which has the most time left, until it ends.
 *
 *   long turns:  turn 1: a b c c c c  turn 2: a b c c c c ...
 *
 * While connections wait to be accepted, turns must be short, and only one in eight has a piece.
 */
import type { Clock } from "@quorate/base";

/** Bytes of a short turn; a piece that is larger has a turn of its own. */
const TURN_BYTES = 128 * 1024;
/** Bound: more for each millisecond that the last turn took. Sending a megabyte takes two or three. */
const LONG_TURN = { bytesPerMs: 96 * 1024, bytesMax: 2 * 1024 * 1024 } as const;
const HELD_BACK_TURNS = 8;
/** With its frame headers, a piece fits the bytes of a short turn and a pooled block of that size. */
export const PIECE_BYTES_MAX = TURN_BYTES - 2 * 1024;

interface Waiter {
  readonly bytes: number;
  readonly serial: number | undefined;
  readonly go: () => void;
}

/** The lane of one event loop. */
export class BulkLane {
  /** Set while connections wait to be accepted. */
  isHeldBack = false;
  readonly #waiting: Waiter[] = [];
  readonly #clock: Pick<Clock, "now">;
  #spentBytes = 0;
  #turnBytes = TURN_BYTES;
  #isCounting = false;
  #skippedTurns = 0;
  /** The response that gets what is left of a turn, and whether it is taking that now. */
  #preferred: number | undefined;
  #isReserved = false;

  constructor(clock: Pick<Clock, "now"> = performance) {
    this.#clock = clock;
  }

  /**
   * Undefined where a piece may be sent at once; else resolves in the turn in which it may. A response of
   * many pieces gives the `serial` of its request, and must call `ended`.
   */
  next(bytes: number, serial?: number): Promise<void> | undefined {
    const isFirst = this.#isReserved ? serial === this.#preferred : this.#waiting.length === 0;
    if (isFirst && this.#hasRoom(bytes) && !this.isHeldBack) {
      this.#spend(bytes);
      return undefined;
    }
    // Makes sure that a next turn is scheduled.
    this.#spend(0);
    return new Promise((go) => this.#waiting.push({ bytes, serial, go }));
  }

  /** The response asks for no more pieces. */
  ended(serial: number): void {
    if (serial !== this.#preferred) return;
    this.#preferred = undefined;
    this.#releaseRest();
  }

  #hasRoom(bytes: number): boolean {
    return this.#spentBytes === 0 || this.#spentBytes + bytes <= this.#turnBytes;
  }

  #spend(bytes: number): void {
    this.#spentBytes += bytes;
    if (this.#isCounting) return;
    this.#isCounting = true;
    this.#scheduleTurn(this.#clock.now());
  }

  #scheduleTurn(beganMs: number): void {
    setImmediate(() => this.#nextTurn(this.#clock.now() - beganMs));
    // Between these two the preferred response sends as much as its client takes.
    setImmediate(this.#releaseRest);
  }

  #nextTurn(lastMs: number): void {
    if (this.isHeldBack && this.#waiting.length > 0 && ++this.#skippedTurns % HELD_BACK_TURNS !== 0) {
      this.#scheduleTurn(this.#clock.now());
      return;
    }
    const earned = this.#waiting.length > 0 && !this.isHeldBack ? lastMs * LONG_TURN.bytesPerMs : 0;
    this.#turnBytes = Math.min(LONG_TURN.bytesMax, Math.max(TURN_BYTES, earned));
    this.#isCounting = false;
    this.#spentBytes = 0;
    const serials = this.#grant().flatMap(({ serial }) => serial ?? []);
    if (serials.length > 1) this.#preferred ??= serials.reduce((newest, one) => Math.max(newest, one));
    this.#isReserved = this.#waiting.length === 0 && serials.includes(this.#preferred ?? -1);
  }

  readonly #releaseRest = (): void => {
    if (!this.#isReserved) return;
    this.#isReserved = false;
    if (!this.isHeldBack) this.#grant();
  };

  /** Lets those go on, in FIFO order, whose pieces fit this turn. */
  #grant(): Waiter[] {
    const granted: Waiter[] = [];
    while (this.#waiting.length > 0 && this.#hasRoom(this.#waiting[0]!.bytes)) {
      const first = this.#waiting.shift()!;
      this.#spend(first.bytes);
      first.go();
      granted.push(first);
    }
    return granted;
  }
}

/** One for all responses of this thread. */
export const bulkLane = new BulkLane();
