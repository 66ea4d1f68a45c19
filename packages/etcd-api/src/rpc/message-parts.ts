/** An encoded message that is never concatenated: its parts are sent one after the other. */

/** The parts must stay as they are. */
export class MessageParts {
  readonly parts: readonly Buffer[];
  /** Bytes of all parts. */
  readonly length: number;
  /** Parts that are blocks of the HTTP/2 pool go back to it once they are sent: it is sent once. */
  readonly isPooled: boolean;

  constructor(parts: readonly Buffer[], isPooled = false) {
    this.isPooled = isPooled;
    this.parts = parts;
    this.length = parts.reduce((sum, part) => sum + part.length, 0);
  }
}
