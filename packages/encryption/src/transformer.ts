/** The Transformer port: encrypts and decrypts stored values, one transformer per provider. */

/** Where a value is stored. */
export interface ValuePlace {
  /** The whole key; ciphers that authenticate bind the value to it. */
  readonly key: Uint8Array;
  /** As kube-apiserver writes it: `secrets`, `deployments.apps`. */
  readonly resource: string;
}

/** A decrypted value. */
export interface DecryptedValue {
  readonly value: Uint8Array;
  /** It would be stored in another way now: an update that changes nothing else writes it. */
  readonly isStale: boolean;
}

/** Converts between a plaintext value and its stored form; throws if it can't. */
export interface Transformer {
  encrypt(value: Uint8Array, place: ValuePlace): Uint8Array;
  /** Asynchronous only if a key needs a KMS call. */
  decrypt(ciphertext: Uint8Array, place: ValuePlace): DecryptedValue | Promise<DecryptedValue>;
}

/** The error for a value that is shorter than its cipher's header. */
export const TOO_SHORT = "the stored data was shorter than the required size";

/** All values that are encrypted begin so. */
const ENCRYPTED = Buffer.from("k8s:enc:");

/** Whether a stored value is encrypted, by whatever provider. */
export function isEncrypted(stored: Uint8Array): boolean {
  return beginsWith(stored, ENCRYPTED);
}

/** Whether bytes begin with others. */
export function beginsWith(bytes: Uint8Array, prefix: Uint8Array): boolean {
  if (bytes.length < prefix.length) return false;
  for (let i = 0; i < prefix.length; i++) if (bytes[i] !== prefix[i]) return false;
  return true;
}
