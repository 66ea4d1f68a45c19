/**
 * The DEK seed with which new values are encrypted, and its rotation. The plugin's status is polled every
 * minute, or every ten seconds while it fails. When its key ID changes, a new seed is generated and encrypted
 * by it. If the plugin fails, the seed stays in use for three minutes, and then writes are rejected: so three
 * minutes after a KMS key rotation nothing is written with the old key.
 */
import { randomBytes, randomUUID } from "node:crypto";
import { type Clock, type Log, messageOf, type Timer } from "@quorate/base";
import { aggregateText } from "@quorate/config";
import type { EncryptionMeter } from "../encryption-meter.ts";
import type { Transformer } from "../transformer.ts";
import { checkKmsKey, keyIdProblem } from "./check-kms-key.ts";
import { DerivedKeyTransformer, SEED_BYTES } from "./derived-key-transformer.ts";
import type { EncryptedObject, StatusResponse } from "./kms-messages.ts";
import type { KmsService } from "./kms-service.ts";

const LOOK_MS = 60_000;
const LOOK_FAILING_MS = 10_000;
const USABLE_MS = 180_000;
/** How long a status is cached for health checks. */
const KNOWN_MS = 20_000;
const KNOWN_FAILING_MS = 3_000;
const API_VERSIONS: ReadonlySet<string> = new Set(["v2", "v2beta1"]);

/** A seed that values are encrypted with, and its encrypted form, which is stored with them. */
export interface WriteKey {
  readonly transformer: Transformer;
  readonly stored: Omit<EncryptedObject, "data">;
}

/** Its dependencies. */
export interface WriteKeysOptions {
  readonly name: string;
  readonly service: Pick<KmsService, "status" | "encrypt">;
  readonly clock: Clock;
  readonly log: Log;
  readonly meter: EncryptionMeter;
}

/** Polls the plugin from `start` until `stop`. */
export class WriteKeys {
  readonly #options: WriteKeysOptions;
  #key: WriteKey | undefined;
  #usableUntilMs = 0;
  #version = "";
  #failure: string | undefined = "it was not probed yet";
  #knownUntilMs = 0;
  #asking: Promise<void> | undefined;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(options: WriteKeysOptions) {
    this.#options = options;
  }

  /** The id of the key in use; undefined while there is none. */
  get keyId(): string | undefined {
    return this.#key?.stored.keyId;
  }

  /** Throws where nothing may be written. */
  current(): WriteKey {
    const { name, clock } = this.#options;
    if (!this.#key) throw new Error(`kmsv2 Provider ${name} has given no key: ${this.#failure}`);
    if (clock.now() > this.#usableUntilMs) {
      const why = `its plugin fails for more than ${USABLE_MS / 60_000} minutes (${this.#failure})`;
      throw new Error(`the key of kmsv2 Provider ${name} is not used any more: ${why}`);
    }
    return this.#key;
  }

  /** Resolves after the first probe, successful or not. */
  async start(): Promise<void> {
    await this.check().catch(() => {});
    this.#schedule();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** Rejects with the reason where the plugin is unhealthy. */
  async check(): Promise<void> {
    if (this.#options.clock.now() >= this.#knownUntilMs) {
      this.#asking ??= this.#ask().finally(() => {
        this.#asking = undefined;
      });
      await this.#asking;
    }
    if (this.#failure !== undefined) throw new Error(this.#failure);
  }

  #schedule(): void {
    if (this.#isStopped) return;
    const delayMs = this.#failure === undefined ? LOOK_MS : LOOK_FAILING_MS;
    this.#timer = this.#options.clock.setTimer(delayMs, () => {
      void this.check()
        .catch(() => {})
        .finally(() => this.#schedule());
    });
  }

  async #ask(): Promise<void> {
    const { name, service, clock, log } = this.#options;
    const before = this.#failure;
    try {
      await this.#take(await service.status());
      this.#failure = undefined;
    } catch (error) {
      this.#failure = messageOf(error);
    }
    this.#knownUntilMs = clock.now() + (this.#failure === undefined ? KNOWN_MS : KNOWN_FAILING_MS);
    if (this.#failure !== undefined) {
      if (this.#failure !== before) log("error", `KMS provider ${name} fails`, { why: this.#failure });
    } else if (before !== undefined) {
      log("info", `KMS provider ${name} responds`);
    }
  }

  async #take({ healthz, version, keyId }: StatusResponse): Promise<void> {
    const { name, meter } = this.#options;
    const errors: string[] = [];
    if (healthz !== "ok") errors.push(`got unexpected healthz status: ${healthz}`);
    if (!API_VERSIONS.has(version)) errors.push(`expected KMSv2 API version v2, got ${version}`);
    else {
      this.#version ||= version;
      if (this.#version !== version) {
        const text = "KMSv2 API version should not change after the initial status response version";
        errors.push(`${text} ${this.#version}, got ${version}`);
      }
    }
    const wrong = keyIdProblem(keyId);
    if (wrong) {
      meter.badKeyReported(name, wrong.code);
      errors.push(`got invalid KMSv2 KeyID: ${wrong.text}`);
    } else {
      meter.keyReported(name, keyId);
      await this.#rotate(keyId).catch((error: unknown) => errors.push(messageOf(error)));
    }
    if (errors.length > 0) {
      throw new Error(`kmsv2 Provider ${name} is not healthy, error: ${aggregateText(errors)}`);
    }
  }

  /** Generates a new seed if the plugin's key ID has changed. */
  async #rotate(keyId: string): Promise<void> {
    const { clock, meter, service } = this.#options;
    // The time begins before the plugin is called: it is an upper bound.
    const usableUntilMs = clock.now() + USABLE_MS;
    if (this.keyId !== keyId) {
      const startMs = performance.now();
      const seed = randomBytes(SEED_BYTES);
      meter.keyMade((performance.now() - startMs) / 1000);
      const ciphertext = await service.encrypt({ plaintext: seed, uid: randomUUID() });
      const { ciphertext: source, annotations } = ciphertext;
      const stored = { keyId: ciphertext.keyId, source, annotations, sourceType: 1 };
      checkKmsKey(stored);
      if (ciphertext.keyId !== keyId) {
        throw new Error("failed to rotate DEK: the plugin encrypts with another key than its status names");
      }
      this.#key = { transformer: new DerivedKeyTransformer(seed), stored };
    }
    this.#usableUntilMs = usableUntilMs;
  }
}
