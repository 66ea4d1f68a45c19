/**
 * Shows how far a command is: one line that is written over on a terminal, a line every few seconds
 * elsewhere.
 */
import type { WriteStream } from "node:tty";
import { escapeControlCharacters } from "@quorate/base";

const TERMINAL_MS = 100;
const LINES_MS = 2_000;

/** Writes to one stream. */
export class ProgressLine {
  readonly #out: WriteStream;
  #shownAt = Number.NEGATIVE_INFINITY;
  #isLineOpen = false;

  constructor(out: WriteStream) {
    this.#out = out;
  }

  /** `text` is called only where it is time for a line; the last of a phase is always shown. */
  show(text: () => string, isLast: boolean): void {
    const now = performance.now();
    if (!isLast && now - this.#shownAt < (this.#out.isTTY ? TERMINAL_MS : LINES_MS)) return;
    this.#shownAt = now;
    if (this.#out.isTTY) {
      this.#out.write(`\r\x1b[2K${escapeControlCharacters(text())}`);
      this.#isLineOpen = true;
      if (isLast) this.end();
    } else {
      this.#out.write(`${escapeControlCharacters(text())}\n`);
    }
  }

  /** Leaves the cursor on a line of its own. */
  end(): void {
    if (this.#isLineOpen) this.#out.write("\n");
    this.#isLineOpen = false;
  }
}
