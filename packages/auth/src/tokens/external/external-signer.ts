/**
 * The external JWT signer (k8s.io/externaljwt, v1): a separate program holds the private key and signs
 * service account tokens. Its public keys are fetched periodically, and for a token with an unknown key ID.
 */
import { createPublicKey } from "node:crypto";
import { existsSync } from "node:fs";
import { type Client, Metadata, type ServiceError } from "@grpc/grpc-js";
import { type Clock, CodedError, type Log, messageOf, type Timer } from "@quorate/base";
import { codeName, connectToPlugin } from "@quorate/config/grpc";
import type { Meter } from "@quorate/metrics";
import { isObject } from "@quorate/object";
import { TokenKey } from "../token-keys.ts";
import { keyNameOf, type SignedClaims, TokenReader } from "../token-reader.ts";
import type { TokenSigner } from "../token-signer.ts";
import {
  decodeKeysResponse,
  decodeMetadataResponse,
  decodeSignResponse,
  encodeSignRequest,
  type SignerKey,
} from "./signer-messages.ts";
import { SignerMetrics } from "./signer-metrics.ts";

/** The signer's dependencies. */
export interface ExternalSignerDependencies {
  readonly clock: Clock;
  readonly log: Log;
}

const NAME_LENGTH_MAX = 1024;
const LONGEST_SECONDS_MIN = 600;
/** The timeouts of its start, and of later calls. */
const START_MS = 60_000;
const CALL_MS = 10_000;
const AGAIN_MS = 10_000;
const ALGORITHMS: readonly unknown[] = ["RS256", "ES256", "ES384", "ES512"];
const HEADER_FIELDS: readonly string[] = ["alg", "kid", "typ"];
const NO_MESSAGE = Buffer.alloc(0);

/** One program on one socket. */
export class ExternalSigner implements TokenSigner {
  readonly #dependencies: ExternalSignerDependencies;
  readonly #client: Client;
  readonly #metadata = new Metadata({ waitForReady: true });
  readonly #metrics = new SignerMetrics();
  readonly #reader = new TokenReader();
  #hidden: ReadonlySet<string> = new Set();
  #fetching: Promise<void> | undefined;
  #timer: Timer | undefined;
  #isClosed = false;
  longestSeconds = 0;

  private constructor(socket: string, dependencies: ExternalSignerDependencies) {
    this.#dependencies = dependencies;
    this.#client = connectToPlugin(socket);
  }

  /** Resolves once its keys are fetched; throws CodedError `SIGNER_UNUSABLE` where they can't be. */
  static async open(socket: string, dependencies: ExternalSignerDependencies): Promise<ExternalSigner> {
    const signer = new ExternalSigner(socket, dependencies);
    if (!socket.startsWith("@") && !existsSync(socket)) {
      dependencies.log("warn", "no signer of service account tokens is there yet; it has a minute", {
        socket,
      });
    }
    try {
      await signer.#fetchKeys(START_MS);
      signer.longestSeconds = await signer.#call("Metadata", NO_MESSAGE, decodeMetadataResponse);
      if (signer.longestSeconds >= LONGEST_SECONDS_MIN) return signer;
      throw new Error(`its tokens live for ${signer.longestSeconds}s, less than ${LONGEST_SECONDS_MIN}s`);
    } catch (error) {
      signer.close();
      const what = `the signer of service account tokens at ${socket} can't be used`;
      throw new CodedError("SIGNER_UNUSABLE", `${what}: ${messageOf(error)}`, { cause: error });
    }
  }

  get keys(): readonly TokenKey[] {
    return [...this.#reader.keys.values()].filter((key) => !this.#hidden.has(key.id));
  }

  measure(meter: Meter): void {
    this.#metrics.measure(meter);
  }

  async sign(claims: object): Promise<string> {
    const payload = Buffer.from(JSON.stringify(claims)).toString("base64url");
    try {
      const { header, signature } = await this.#call("Sign", encodeSignRequest(payload), decodeSignResponse);
      await this.#requireHeader(header);
      if (signature === "") throw new Error("empty signature returned");
      this.#metrics.signed(undefined);
      return `${header}.${payload}.${signature}`;
    } catch (error) {
      this.#metrics.signed(error);
      throw error;
    }
  }

  issuerOf(token: string): string | undefined {
    return this.#reader.issuerOf(token);
  }

  async read(token: string): Promise<SignedClaims> {
    await this.#findKey(keyNameOf(token));
    return this.#reader.read(token);
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#client.close();
  }

  /** Safety: a token with additional header fields might be interpreted differently elsewhere. */
  async #requireHeader(header: string): Promise<void> {
    const fields: unknown = JSON.parse(Buffer.from(header, "base64url").toString("utf8"));
    if (!isObject(fields) || Object.keys(fields).some((name) => !HEADER_FIELDS.includes(name))) {
      throw new Error("while parsing header JSON: it must have alg, kid and typ only");
    }
    const { alg, kid: name, typ } = fields;
    if (typ !== "JWT") throw new Error("while validating header: bad type");
    if (typeof name !== "string" || name === "") throw new Error("while validating header: key id missing");
    if (name.length > NAME_LENGTH_MAX) throw new Error("while validating header: key id longer than 1 kb");
    if (!ALGORITHMS.includes(alg)) {
      throw new Error(`while validating header: bad signing algorithm ${JSON.stringify(alg)}`);
    }
    await this.#findKey(name);
    if (this.#hidden.has(name)) {
      const why = "is excluded from OIDC discovery docs";
      throw new Error(`while validating header: key used for signing JWT (kid: ${name}) ${why}`);
    }
  }

  async #findKey(name: string): Promise<void> {
    if (name === "" || this.#reader.keys.has(name)) return;
    // The cached keys don't include the token's key.
    await this.#fetchKeys(CALL_MS).catch(() => {});
  }

  /** Concurrent callers share one fetch. */
  #fetchKeys(timeoutMs: number): Promise<void> {
    this.#fetching ??= this.#fetchOnce(timeoutMs).finally(() => {
      this.#fetching = undefined;
    });
    return this.#fetching;
  }

  async #fetchOnce(timeoutMs: number): Promise<void> {
    const { clock, log } = this.#dependencies;
    let againMs = AGAIN_MS;
    try {
      const { keys, knownAt, refreshSeconds } = await this.#call(
        "FetchKeys",
        NO_MESSAGE,
        decodeKeysResponse,
        timeoutMs,
      );
      if (refreshSeconds <= 0) throw new Error(`found invalid refresh hint (${refreshSeconds}s)`);
      if (keys.length === 0) throw new Error("found no keys");
      this.#reader.renew(keys.map(readKey));
      this.#hidden = new Set(keys.filter(({ isHidden }) => isHidden).map(({ name }) => name));
      this.#metrics.fetched(undefined, clock.wallMs() / 1000, knownAt);
      againMs = refreshSeconds * 1000;
    } catch (error) {
      this.#metrics.fetched(error, 0, 0);
      log("warn", "the keys of service account tokens can't be fetched; the cached ones stay", {
        why: messageOf(error),
      });
      throw error;
    } finally {
      this.#timer?.cancel();
      if (!this.#isClosed) {
        this.#timer = clock.setTimer(againMs, () => void this.#fetchKeys(START_MS).catch(() => {}));
      }
    }
  }

  #call<Result>(
    method: string,
    message: Buffer,
    decode: (bytes: Buffer) => Result,
    timeoutMs = CALL_MS,
  ): Promise<Result> {
    const path = `/v1.ExternalJWTSigner/${method}`;
    const startMs = performance.now();
    return new Promise((resolve, reject) => {
      const done = (failure: ServiceError | null, result?: Result): void => {
        const code = codeName(failure?.code ?? 0);
        this.#metrics.responded(path, code, (performance.now() - startMs) / 1000);
        const text = `rpc error: code = ${code} desc = ${failure?.details}`;
        if (failure) reject(Object.assign(new Error(text), { grpcStatus: code }));
        else resolve(result!);
      };
      const options = { deadline: Date.now() + timeoutMs };
      const encode = (bytes: Buffer) => bytes;
      this.#client.makeUnaryRequest(path, encode, decode, message, this.#metadata, options, done);
    });
  }
}

function readKey({ name, der }: SignerKey): TokenKey {
  if (name === "" || name.length > NAME_LENGTH_MAX) throw new Error(`found invalid public key id "${name}"`);
  const key = createPublicKey({ key: Buffer.from(der), type: "spki", format: "der" });
  return new TokenKey(key.export({ type: "spki", format: "pem" }) as string, name);
}
