/** The provider `secretbox`: a random nonce, then the value by XSalsa20 and Poly1305. */
import { randomBytes } from "node:crypto";
import { xsalsa20poly1305 } from "@noble/ciphers/salsa.js";
import { type DecryptedValue, TOO_SHORT, type Transformer } from "./transformer.ts";

const NONCE_BYTES = 24;
const TAG_BYTES = 16;

/** With a key of 32 bytes. */
export class SecretboxTransformer implements Transformer {
  readonly #key: Uint8Array;

  constructor(key: Uint8Array) {
    this.#key = key;
  }

  encrypt(value: Uint8Array): Uint8Array {
    const nonce = randomBytes(NONCE_BYTES);
    return Buffer.concat([nonce, xsalsa20poly1305(this.#key, nonce).encrypt(value)]);
  }

  decrypt(ciphertext: Uint8Array): DecryptedValue {
    if (ciphertext.length < NONCE_BYTES + TAG_BYTES) throw new Error(TOO_SHORT);
    const box = xsalsa20poly1305(this.#key, ciphertext.subarray(0, NONCE_BYTES));
    return { value: box.decrypt(ciphertext.subarray(NONCE_BYTES)), isStale: false };
  }
}
