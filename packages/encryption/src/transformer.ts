/** The Transformer port: how values are kept in the store, one provider of the configuration each. */

/** Where a value lies. */
export interface ValuePlace {
  /** The whole key; ciphers that authenticate bind the value to it. */
  readonly key: Uint8Array;
  /** As the reference writes it: `secrets`, `deployments.apps`. */
  readonly resource: string;
}

/** A value in the clear. */
export interface OpenedValue {
  readonly value: Uint8Array;
  /** It would be stored in another way now: an update that changes nothing else writes it. */
  readonly isStale: boolean;
}

/** Both ways between a value and what the store holds of it; throws where it can't. */
export interface Transformer {
  seal(value: Uint8Array, place: ValuePlace): Uint8Array;
  /** Asynchronous only where somebody else has to be asked for a key. */
  open(sealed: Uint8Array, place: ValuePlace): OpenedValue | Promise<OpenedValue>;
}

/** What a value that is shorter than its cipher's head meets. */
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
