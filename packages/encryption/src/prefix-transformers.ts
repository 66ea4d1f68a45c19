/**
 * Providers, or keys of one, in their order: the first writes, and each reads what begins with its prefix.
 *
 *   k8s:enc:aescbc:v1:key1:...   the provider's prefix, then the key's, then what its cipher makes
 *
 * A prefix may appear twice, as two providers of one kind with different keys do during a key rotation: where
 * one can't read, the next is tried.
 */
import { messageOf } from "@quorate/base";
import { aggregateText } from "@quorate/config";
import type { EncryptionMeter } from "./encryption-meter.ts";
import { isTransient, KmsUnreachable } from "./kms/kms-unreachable.ts";
import { beginsWith, type DecryptedValue, type Transformer, type ValuePlace } from "./transformer.ts";

/** One of them; without a prefix it is `identity`. */
export interface PrefixedTransformer {
  readonly prefix: string;
  readonly transformer: Transformer;
}

interface Member extends PrefixedTransformer {
  readonly bytes: Buffer;
}

/** One transformer of several. */
export class PrefixTransformers implements Transformer {
  readonly #members: readonly Member[];
  readonly #unknown: string;
  readonly #meter: EncryptionMeter;

  /** `unknown` is the error message for a value with none of the prefixes. */
  constructor(members: readonly PrefixedTransformer[], unknown: string, meter: EncryptionMeter) {
    this.#members = members.map((member) => ({ ...member, bytes: Buffer.from(member.prefix) }));
    this.#unknown = unknown;
    this.#meter = meter;
  }

  encrypt(value: Uint8Array, place: ValuePlace): Uint8Array {
    const { prefix, bytes, transformer } = this.#members[0]!;
    const startMs = performance.now();
    try {
      const ciphertext = transformer.encrypt(value, place);
      this.#tell(place, "to_storage", prefix, startMs, undefined);
      return bytes.length === 0 ? ciphertext : Buffer.concat([bytes, ciphertext]);
    } catch (error) {
      this.#tell(place, "to_storage", prefix, startMs, error);
      throw error;
    }
  }

  decrypt(ciphertext: Uint8Array, place: ValuePlace): DecryptedValue | Promise<DecryptedValue> {
    return this.#decryptFrom(0, ciphertext, place, []);
  }

  #decryptFrom(
    start: number,
    ciphertext: Uint8Array,
    place: ValuePlace,
    errors: unknown[],
  ): DecryptedValue | Promise<DecryptedValue> {
    const startMs = performance.now();
    for (let i = start; i < this.#members.length; i++) {
      const { prefix, bytes, transformer } = this.#members[i]!;
      if (!beginsWith(ciphertext, bytes)) continue;
      const failed = (error: unknown): void => {
        // That a value is encrypted is no failure of `identity`.
        if (prefix === "") return;
        this.#tell(place, "from_storage", prefix, startMs, error);
        errors.push(error);
      };
      const succeeded = (decrypted: DecryptedValue): DecryptedValue => {
        this.#tell(place, "from_storage", prefix || "identity", startMs, undefined);
        return i === 0 || decrypted.isStale ? decrypted : { value: decrypted.value, isStale: true };
      };
      try {
        const decrypted = transformer.decrypt(ciphertext.subarray(bytes.length), place);
        if (!(decrypted instanceof Promise)) return succeeded(decrypted);
        return decrypted.then(succeeded, (error: unknown) => {
          failed(error);
          return this.#decryptFrom(i + 1, ciphertext, place, errors);
        });
      } catch (error) {
        failed(error);
      }
    }
    throw this.#failure(place, startMs, errors);
  }

  #failure(place: ValuePlace, startMs: number, errors: readonly unknown[]): Error {
    if (errors.length === 0) {
      const error = new Error(this.#unknown);
      this.#tell(place, "from_storage", "unknown", startMs, error);
      return error;
    }
    const text = aggregateText(errors.map(messageOf));
    return errors.some(isTransient) ? new KmsUnreachable(text) : new Error(text);
  }

  #tell(
    place: ValuePlace,
    type: "from_storage" | "to_storage",
    prefix: string,
    startMs: number,
    error: unknown,
  ): void {
    const seconds = (performance.now() - startMs) / 1000;
    this.#meter.transformed(place.resource, type, prefix, seconds, error);
  }
}
