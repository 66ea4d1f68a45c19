/**
 * Providers, or keys of one, in their order: the first writes, and each reads what begins with its prefix.
 *
 *   k8s:enc:aescbc:v1:key1:...   the provider's prefix, then the key's, then what its cipher makes
 *
 * A prefix may stand twice, as two providers of one kind with different keys do while keys are changed: where
 * one can't read, the next is asked.
 */
import { messageOf } from "@quorate/base";
import { aggregateText } from "@quorate/config";
import type { EncryptionMeter } from "./encryption-meter.ts";
import { isPassing, KmsUnreachable } from "./kms/kms-unreachable.ts";
import { beginsWith, type OpenedValue, type Transformer, type ValuePlace } from "./transformer.ts";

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

  /** `unknown` is said of values with none of the prefixes. */
  constructor(members: readonly PrefixedTransformer[], unknown: string, meter: EncryptionMeter) {
    this.#members = members.map((member) => ({ ...member, bytes: Buffer.from(member.prefix) }));
    this.#unknown = unknown;
    this.#meter = meter;
  }

  seal(value: Uint8Array, place: ValuePlace): Uint8Array {
    const { prefix, bytes, transformer } = this.#members[0]!;
    const startMs = performance.now();
    try {
      const sealed = transformer.seal(value, place);
      this.#tell(place, "to_storage", prefix, startMs, undefined);
      return bytes.length === 0 ? sealed : Buffer.concat([bytes, sealed]);
    } catch (error) {
      this.#tell(place, "to_storage", prefix, startMs, error);
      throw error;
    }
  }

  open(sealed: Uint8Array, place: ValuePlace): OpenedValue | Promise<OpenedValue> {
    return this.#openFrom(0, sealed, place, []);
  }

  #openFrom(
    start: number,
    sealed: Uint8Array,
    place: ValuePlace,
    errors: unknown[],
  ): OpenedValue | Promise<OpenedValue> {
    const startMs = performance.now();
    for (let i = start; i < this.#members.length; i++) {
      const { prefix, bytes, transformer } = this.#members[i]!;
      if (!beginsWith(sealed, bytes)) continue;
      const failed = (error: unknown): void => {
        // That a value is encrypted is no failure of `identity`.
        if (prefix === "") return;
        this.#tell(place, "from_storage", prefix, startMs, error);
        errors.push(error);
      };
      const succeeded = (opened: OpenedValue): OpenedValue => {
        this.#tell(place, "from_storage", prefix || "identity", startMs, undefined);
        return i === 0 || opened.isStale ? opened : { value: opened.value, isStale: true };
      };
      try {
        const opened = transformer.open(sealed.subarray(bytes.length), place);
        if (!(opened instanceof Promise)) return succeeded(opened);
        return opened.then(succeeded, (error: unknown) => {
          failed(error);
          return this.#openFrom(i + 1, sealed, place, errors);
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
    return errors.some(isPassing) ? new KmsUnreachable(text) : new Error(text);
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
