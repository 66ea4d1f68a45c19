/**
 * The cache of decrypted DEK sources. There is one for each server start and KMS key, so a few calls decrypt
 * everything.
 */
import { randomUUID } from "node:crypto";
import { BoundedCache, type Clock } from "@quorate/base";
import { AesGcmTransformer } from "../aes-gcm-transformer.ts";
import type { EncryptionDependencies } from "../encryption-dependencies.ts";
import type { EncryptionMeter } from "../encryption-meter.ts";
import type { Transformer } from "../transformer.ts";
import { DerivedKeyTransformer } from "./derived-key-transformer.ts";
import { FailedKeys } from "./failed-keys.ts";
import { type EncryptedObject, KMS_MESSAGES } from "./kms-messages.ts";
import type { KmsService } from "./kms-service.ts";
import { isTransient, KmsUnreachable } from "./kms-unreachable.ts";

/** Bound: cached keys; the oldest is evicted. */
const KEYS_MAX = 10_000;
/** An unresponsive plugin is not called for this long, so that a reader does not wait once per value. */
const PAUSE_MS = 1_000;

type StoredKey = Omit<EncryptedObject, "data">;

/** Keyed by their encrypted form. */
export class ReadKeys {
  readonly #name: string;
  readonly #service: Pick<KmsService, "decrypt">;
  readonly #clock: Clock;
  readonly #meter: EncryptionMeter;
  readonly #keys = new BoundedCache<string, Transformer>(KEYS_MAX);
  readonly #asked = new Map<string, Promise<Transformer>>();
  /** The last error for each key that is failing. */
  readonly #errors = new BoundedCache<string, Error>(KEYS_MAX);
  readonly #failed: FailedKeys;
  #pausedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(
    name: string,
    service: Pick<KmsService, "decrypt">,
    { clock, meter, recovered }: EncryptionDependencies,
  ) {
    this.#name = name;
    this.#service = service;
    this.#clock = clock;
    this.#meter = meter;
    this.#failed = new FailedKeys(clock, recovered);
  }

  /** A promise only on a cache miss. It rejects at once for a key that has failed, until it is there. */
  find(stored: StoredKey): Transformer | Promise<Transformer> {
    const id = idOf(stored);
    const key = this.#load(id, stored);
    // Safety: the changes of all resources wait behind a value that waits for its key. An error may take as
    // long as a timeout: a plugin tries to reach its KMS first.
    const error = key instanceof Promise && this.#errors.get(id);
    if (!error) return key;
    // The caller keeps an unreadable value even if this call succeeds, and only a retry reports a recovery.
    this.#retryLater(id, stored);
    return Promise.reject(error);
  }

  #load(id: string, stored: StoredKey): Transformer | Promise<Transformer> {
    const known = this.#keys.get(id);
    if (known) return known;
    let asked = this.#asked.get(id);
    if (!asked) {
      asked = this.#ask(id, stored).finally(() => this.#asked.delete(id));
      this.#asked.set(id, asked);
      asked.catch((error: Error) => {
        this.#errors.set(id, error);
        this.#retryLater(id, stored);
      });
    }
    return asked;
  }

  /** Caches a key that was generated here, which saves a KMS call. */
  keep(stored: StoredKey, transformer: Transformer): void {
    this.#keep(idOf(stored), transformer);
  }

  /** Ends the retries of keys that have failed. */
  stop(): void {
    this.#failed.stop();
  }

  #retryLater(id: string, { source, keyId, annotations, sourceType }: StoredKey): void {
    // A copy: the given fields are views that would keep a whole response in memory.
    const codec = KMS_MESSAGES.encryptedObject;
    const copy = codec.decode(codec.encode({ source, keyId, annotations, sourceType }));
    this.#failed.add(id, () => this.#load(id, copy));
  }

  #keep(id: string, transformer: Transformer): void {
    this.#keys.set(id, transformer);
    this.#errors.delete(id);
    this.#meter.keysCached(this.#name, this.#keys.size);
  }

  async #ask(id: string, { source, keyId, annotations, sourceType }: StoredKey): Promise<Transformer> {
    if (this.#clock.now() < this.#pausedUntilMs) {
      throw new KmsUnreachable(`kmsv2 Provider ${this.#name} does not respond`);
    }
    this.#meter.keyMissed();
    let key: Uint8Array;
    try {
      key = await this.#service.decrypt({ ciphertext: source, uid: randomUUID(), keyId, annotations });
    } catch (error) {
      if (isTransient(error)) this.#pausedUntilMs = this.#clock.now() + PAUSE_MS;
      const text = `failed to decrypt DEK, error: ${(error as Error).message}`;
      throw isTransient(error) ? new KmsUnreachable(text) : new Error(text, { cause: error });
    }
    const transformer = sourceType === 1 ? new DerivedKeyTransformer(key) : new AesGcmTransformer(key);
    this.#keep(id, transformer);
    return transformer;
  }
}

function idOf({ source, keyId, annotations, sourceType }: StoredKey): string {
  const texts = [source, ...Object.values(annotations)].map((bytes) => Buffer.from(bytes).toString("latin1"));
  return [sourceType, keyId, ...Object.keys(annotations), ...texts].join("\0");
}
