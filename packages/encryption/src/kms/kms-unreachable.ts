/** A key management service that does not answer: what it is asked for may be had later. */

/** Thrown where a value can't be opened now, and may be soon. */
export class KmsUnreachable extends Error {
  override readonly name = "KmsUnreachable";
}

/** Whether it is worth to try again. */
export function isPassing(error: unknown): boolean {
  return error instanceof KmsUnreachable;
}
