/**
 * The provider `kms` v2 (envelope encryption): each value is stored with its DEK source, encrypted by the
 * KMS.
 */
import type { EncryptionMeter } from "../encryption-meter.ts";
import type { DecryptedValue, Transformer, ValuePlace } from "../transformer.ts";
import { checkKmsKey } from "./check-kms-key.ts";
import { type EncryptedObject, KMS_MESSAGES } from "./kms-messages.ts";
import type { ReadKeys } from "./read-keys.ts";
import type { WriteKey, WriteKeys } from "./write-keys.ts";

/** One per plugin. */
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

  encrypt(value: Uint8Array, place: ValuePlace): Uint8Array {
    const key = this.#writeKeys.current();
    if (key !== this.#kept) {
      this.#readKeys.keep(key.stored, key.transformer);
      this.#kept = key;
    }
    const data = key.transformer.encrypt(value, place);
    this.#meter.keyUsed("to_storage", this.#name, key.stored.keyId);
    return KMS_MESSAGES.encryptedObject.encode({ ...key.stored, data });
  }

  decrypt(ciphertext: Uint8Array, place: ValuePlace): DecryptedValue | Promise<DecryptedValue> {
    const stored = KMS_MESSAGES.encryptedObject.decode(ciphertext);
    if (stored.data.length === 0) throw new Error("encrypted data is empty");
    checkKmsKey(stored);
    const key = this.#readKeys.find(stored);
    if (key instanceof Promise) return key.then((found) => this.#openBy(found, stored, place));
    return this.#openBy(key, stored, place);
  }

  #openBy(key: Transformer, stored: EncryptedObject, place: ValuePlace): DecryptedValue {
    const { value } = key.decrypt(stored.data, place) as DecryptedValue;
    this.#meter.keyUsed("from_storage", this.#name, stored.keyId);
    const { keyId } = this.#writeKeys;
    const isStale = keyId !== undefined && (stored.keyId !== keyId || stored.sourceType !== 1);
    return { value, isStale };
  }
}
