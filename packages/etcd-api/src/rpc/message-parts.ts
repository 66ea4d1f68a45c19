/** A large encoded message that is never put together: its parts leave one after the other. */

/** Parts that are blocks of the HTTP/2 pool go back to it once they are sent: it is sent once. */
export class MessageParts {
  readonly parts: readonly Buffer[];
  /** Bytes of all parts. */
  readonly length: number;

  constructor(parts: readonly Buffer[]) {
    this.parts = parts;
    this.length = parts.reduce((sum, part) => sum + part.length, 0);
  }
}
