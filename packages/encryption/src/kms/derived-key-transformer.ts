/**
 * Derives a new key from one seed for each write (HKDF-SHA-256, expand only), so that a seed never reaches
 * AES-GCM's limit of uses per key.
 *
 *   32 random bytes   -> with the seed, the key
 *   nonce, value, tag -> AES-GCM by that key
 */
import { createHmac, randomBytes } from "node:crypto";
import { AesGcmTransformer } from "../aes-gcm-transformer.ts";
import { type DecryptedValue, TOO_SHORT, type Transformer, type ValuePlace } from "../transformer.ts";

const INFO_BYTES = 32;
/** The first block of HKDF is as long as the key. */
const FIRST_BLOCK = Buffer.from([1]);

/** Bytes of a seed, at least. */
export const SEED_BYTES = 32;

/** Encrypts by keys that come from a seed. */
export class DerivedKeyTransformer implements Transformer {
  readonly #seed: Uint8Array;

  constructor(seed: Uint8Array) {
    if (seed.length < SEED_BYTES) {
      throw new Error(`invalid seed length ${seed.length} used for key generation`);
    }
    this.#seed = seed;
  }

  encrypt(value: Uint8Array, place: ValuePlace): Uint8Array {
    const info = randomBytes(INFO_BYTES);
    return Buffer.concat([info, this.#by(info).encrypt(value, place)]);
  }

  decrypt(ciphertext: Uint8Array, place: ValuePlace): DecryptedValue {
    if (ciphertext.length < INFO_BYTES) throw new Error(TOO_SHORT);
    return this.#by(ciphertext.subarray(0, INFO_BYTES)).decrypt(ciphertext.subarray(INFO_BYTES), place);
  }

  #by(info: Uint8Array): AesGcmTransformer {
    return new AesGcmTransformer(createHmac("sha256", this.#seed).update(info).update(FIRST_BLOCK).digest());
  }
}
