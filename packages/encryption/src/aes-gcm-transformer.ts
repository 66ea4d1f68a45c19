/**
 * The provider `aesgcm`: a random nonce, the encrypted value, its tag. The value is bound to its key in the
 * store.
 */
import { createCipheriv, createDecipheriv, createSecretKey, type KeyObject, randomBytes } from "node:crypto";
import { type DecryptedValue, TOO_SHORT, type Transformer, type ValuePlace } from "./transformer.ts";

const NONCE_BYTES = 12;
const TAG_BYTES = 16;

type Algorithm = "aes-128-gcm" | "aes-192-gcm" | "aes-256-gcm";

/** With a key of 16, 24 or 32 bytes. */
export class AesGcmTransformer implements Transformer {
  /** Node makes a cipher several times faster from a KeyObject than from bytes. */
  readonly #key: KeyObject;
  readonly #algorithm: Algorithm;

  constructor(key: Uint8Array) {
    this.#key = createSecretKey(key);
    this.#algorithm = `aes-${key.length * 8}-gcm` as Algorithm;
  }

  encrypt(value: Uint8Array, place: ValuePlace): Uint8Array {
    const nonce = randomBytes(NONCE_BYTES);
    const cipher = createCipheriv(this.#algorithm, this.#key, nonce);
    cipher.setAAD(place.key);
    const ciphertext = cipher.update(value);
    cipher.final();
    return Buffer.concat([nonce, ciphertext, cipher.getAuthTag()]);
  }

  decrypt(ciphertext: Uint8Array, place: ValuePlace): DecryptedValue {
    if (ciphertext.length < NONCE_BYTES) throw new Error(TOO_SHORT);
    const end = ciphertext.length - TAG_BYTES;
    if (end < NONCE_BYTES) throw new Error("cipher: message authentication failed");
    const cipher = createDecipheriv(this.#algorithm, this.#key, ciphertext.subarray(0, NONCE_BYTES), {
      authTagLength: TAG_BYTES,
    });
    cipher.setAAD(place.key);
    cipher.setAuthTag(ciphertext.subarray(end));
    const value = cipher.update(ciphertext.subarray(NONCE_BYTES, end));
    try {
      cipher.final();
    } catch {
      throw new Error("cipher: message authentication failed");
    }
    return { value, isStale: false };
  }
}
