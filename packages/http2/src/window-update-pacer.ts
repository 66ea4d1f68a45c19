/**
 * Reads the WINDOW_UPDATE frames of a slow client in batches. Go's client sends one whenever its caller has
 * read 4 KiB, and an informer reads one object at a time. Waking up and writing for each of them costs
 * several times as much as sending the data.
 *
 * The client is not kept waiting for data: reading pauses only while it consumes a small share of what it has
 * been sent already. A request that arrives in a pause waits for its end, and pauses cease after it.
 */
import { atTurnEnd } from "@quorate/base";

/** A client with less of a response to read than this is not behind. */
export const UNREAD_BYTES_MIN = 256 * 1024;
/** Pauses grow while the client consumes under `min` of its unread bytes in one, and cease above `max`. */
const SHARE = { min: 1 / 32, max: 1 / 4 } as const;
/** Turns of the event loop with small updates and no request, before the first pause. */
const UNPAUSED_TURNS = 16;
/** Bound: the delay of a request. It is reached by a client that is about a second behind. */
const PAUSE_MS_MAX = 25;

/** The pacer of one connection. */
export class WindowUpdatePacer {
  readonly #pause: (ms: number) => void;
  /** Of its unread bytes, what the client has consumed in this turn. */
  #share = 0;
  #slowTurns = 0;

  /** `pause` stops reading from the client for that long. */
  constructor(pause: (ms: number) => void) {
    this.#pause = pause;
  }

  /** The client has consumed `bytes`, more than none, of the `unreadBytes` of a stream. */
  updated(bytes: number, unreadBytes: number): void {
    // Not at once: the rest of what has arrived must be read first.
    if (this.#share === 0) atTurnEnd(this.#endTurn);
    this.#share += bytes / unreadBytes;
  }

  /** The client has sent a part of a request. */
  requested(): void {
    this.#slowTurns = 0;
  }

  readonly #endTurn = (): void => {
    if (this.#share > SHARE.max) this.#slowTurns = 0;
    else if (this.#share < SHARE.min && this.#slowTurns < UNPAUSED_TURNS + PAUSE_MS_MAX) this.#slowTurns++;
    this.#share = 0;
    if (this.#slowTurns > UNPAUSED_TURNS) this.#pause(this.#slowTurns - UNPAUSED_TURNS);
  };
}
