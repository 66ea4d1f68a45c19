/** The provider `kms` of version 2: values by a key that lies beside them, encrypted by somebody else. */
import type { EncryptionMeter } from "../encryption-meter.ts";
import type { OpenedValue, Transformer, ValuePlace } from "../transformer.ts";
import { checkKmsKey } from "./check-kms-key.ts";
import { type EncryptedObject, KMS_MESSAGES } from "./kms-messages.ts";
import type { ReadKeys } from "./read-keys.ts";
import type { WriteKey, WriteKeys } from "./write-keys.ts";

/** One plugin's. */
export class KmsTransformer implements Transformer {
  readonly #name: string;
  readonly #writeKeys: Pick<WriteKeys, "current" | "keyId">;
  readonly #readKeys: ReadKeys;
  readonly #meter: EncryptionMeter;
  #kept: WriteKey | undefined;

  constructor(
    name: string,
    writeKeys: Pick<WriteKeys, "current" | "keyId">,
    readKeys: ReadKeys,
    meter: EncryptionMeter,
  ) {
    this.#name = name;
    this.#writeKeys = writeKeys;
    this.#readKeys = readKeys;
    this.#meter = meter;
  }

  seal(value: Uint8Array, place: ValuePlace): Uint8Array {
    const key = this.#writeKeys.current();
    if (key !== this.#kept) {
      this.#readKeys.keep(key.stored, key.transformer);
      this.#kept = key;
    }
    const data = key.transformer.seal(value, place);
    this.#meter.keyUsed("to_storage", this.#name, key.stored.keyId);
    return KMS_MESSAGES.encryptedObject.encode({ ...key.stored, data });
  }

  open(sealed: Uint8Array, place: ValuePlace): OpenedValue | Promise<OpenedValue> {
    const stored = KMS_MESSAGES.encryptedObject.decode(sealed);
    if (stored.data.length === 0) throw new Error("encrypted data is empty");
    checkKmsKey(stored);
    const key = this.#readKeys.find(stored);
    if (key instanceof Promise) return key.then((found) => this.#openBy(found, stored, place));
    return this.#openBy(key, stored, place);
  }

  #openBy(key: Transformer, stored: EncryptedObject, place: ValuePlace): OpenedValue {
    const { value } = key.open(stored.data, place) as OpenedValue;
    this.#meter.keyUsed("from_storage", this.#name, stored.keyId);
    const { keyId } = this.#writeKeys;
    const isStale = keyId !== undefined && (stored.keyId !== keyId || stored.sourceType !== 1);
    return { value, isStale };
  }
}
