/** The provider `aescbc`: a random initialization vector, then the value with PKCS #7 padding. */
import { createCipheriv, createDecipheriv, createSecretKey, type KeyObject, randomBytes } from "node:crypto";
import { type DecryptedValue, TOO_SHORT, type Transformer } from "./transformer.ts";

const BLOCK_BYTES = 16;

/** With a key of 16, 24 or 32 bytes. */
export class AesCbcTransformer implements Transformer {
  /** Node makes a cipher several times faster from a KeyObject than from bytes. */
  readonly #key: KeyObject;
  readonly #algorithm: string;

  constructor(key: Uint8Array) {
    this.#key = createSecretKey(key);
    this.#algorithm = `aes-${key.length * 8}-cbc`;
  }

  encrypt(value: Uint8Array): Uint8Array {
    const vector = randomBytes(BLOCK_BYTES);
    const cipher = createCipheriv(this.#algorithm, this.#key, vector);
    return Buffer.concat([vector, cipher.update(value), cipher.final()]);
  }

  decrypt(ciphertext: Uint8Array): DecryptedValue {
    if (ciphertext.length < BLOCK_BYTES) throw new Error(TOO_SHORT);
    const body = ciphertext.subarray(BLOCK_BYTES);
    if (body.length % BLOCK_BYTES !== 0) {
      throw new Error("the stored data is not a multiple of the block size");
    }
    const cipher = createDecipheriv(this.#algorithm, this.#key, ciphertext.subarray(0, BLOCK_BYTES));
    cipher.setAutoPadding(false);
    // Without padding, whole blocks leave nothing for `final`.
    const padded = cipher.update(body);
    cipher.final();
    return { value: padded.subarray(0, padded.length - paddingOf(padded)), isStale: false };
  }
}

function paddingOf(padded: Buffer): number {
  const count = padded[padded.length - 1] ?? 0;
  if (count === 0 || count > padded.length) throw new Error("invalid PKCS7 data (empty or not padded)");
  for (let i = padded.length - count; i < padded.length; i++) {
    if (padded[i] !== count) throw new Error("invalid padding on input");
  }
  return count;
}
