/** The transient error of a KMS plugin that does not respond. */

/** Thrown where a value can't be decrypted now, and may be soon. */
export class KmsUnreachable extends Error {
  override readonly name = "KmsUnreachable";
}

/** Whether a retry may succeed. */
export function isTransient(error: unknown): boolean {
  return error instanceof KmsUnreachable;
}
