/**
 * The public keys of an issuer of tokens, found by OpenID discovery. It may come up later than this server,
 * and may run on this very cluster: it is asked until it answers. Keys are read again for a token that
 * names one that is not known, and now and then, so that keys which have gone are forgotten.
 */
import { type Clock, type Log, messageOf, type Timer } from "@quorate/base";
import { goQuote } from "@quorate/object";
import { compactVerify, createRemoteJWKSet, customFetch, decodeProtectedHeader, errors } from "jose";
import { httpsGet, type IssuerRoute } from "./https-get.ts";

/** Where an issuer is, and who vouches for it. */
export interface IssuerPlace extends IssuerRoute {
  /** As its tokens say it. */
  readonly url: string;
  /** Of the discovery document, where that lies elsewhere. */
  readonly discoveryUrl?: string;
}

/** What the keys stand on. */
export interface IssuerKeysOptions {
  readonly clock: Clock;
  readonly log: Log;
  /** Told of each key set, undefined where it could not be read. */
  readonly fetched?: (keySet: string | undefined) => void;
}

const DISCOVERY = "/.well-known/openid-configuration";
const AGAIN_MS = 10_000;
const REFRESH_MS = 10 * 60_000;
/** Bound: who invents names of keys makes the issuer be asked no more often than this. */
const COOLDOWN_MS = 200;
const SIGNATURE_ERRORS = [
  errors.JWKSMultipleMatchingKeys,
  errors.JWKSNoMatchingKey,
  errors.JWSSignatureVerificationFailed,
];

type KeySet = ReturnType<typeof createRemoteJWKSet>;

/** Looks for the keys from `start` on, until `stop`. */
export class IssuerKeys {
  readonly #place: IssuerPlace;
  readonly #options: IssuerKeysOptions;
  #keySet: KeySet | undefined;
  #problem = "not initialized";
  #timer: Timer | undefined;
  #looking: Promise<void> | undefined;
  #isStopped = false;

  constructor(place: IssuerPlace, options: IssuerKeysOptions) {
    this.#place = place;
    this.#options = options;
  }

  /** Why tokens can't be checked yet; undefined once they can. */
  get problem(): string | undefined {
    return this.#keySet === undefined ? this.#problem : undefined;
  }

  /** Resolves after the first try, whatever came of it. */
  start(): Promise<void> {
    this.#looking ??= this.#look();
    return this.#looking;
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** The payload of a token that one of the keys has signed; rejects with an Error that says why not. */
  async verify(token: string, algorithms: readonly string[]): Promise<Buffer> {
    const keySet = this.#keySet;
    if (keySet === undefined) throw new Error(this.#problem);
    const options = { algorithms: [...algorithms] };
    try {
      return Buffer.from((await compactVerify(token, keySet, options)).payload);
    } catch (error) {
      // Where the token does not say which of several it is.
      if (error instanceof errors.JWKSMultipleMatchingKeys) {
        for await (const key of error) {
          const verified = await compactVerify(token, key, options).catch(() => undefined);
          if (verified !== undefined) return Buffer.from(verified.payload);
        }
      }
      throw new Error(refusalOf(error, token, algorithms), { cause: error });
    }
  }

  async #look(): Promise<void> {
    try {
      this.#keySet = await this.#discover();
      this.#schedule(REFRESH_MS, () => this.#refresh());
    } catch (error) {
      const problem = messageOf(error);
      if (problem !== this.#problem) {
        this.#options.log("warn", "the keys of an issuer can't be found yet", {
          issuer: this.#place.url,
          why: problem,
        });
      }
      this.#problem = problem;
      this.#schedule(AGAIN_MS, () => this.#look());
    }
  }

  #schedule(delayMs: number, run: () => Promise<void>): void {
    if (!this.#isStopped) this.#timer = this.#options.clock.setTimer(delayMs, () => void run());
  }

  async #discover(): Promise<KeySet> {
    const { url, discoveryUrl = url.replace(/\/$/, "") + DISCOVERY } = this.#place;
    const document = JSON.parse(await httpsGet(discoveryUrl, this.#place)) as Record<string, unknown> | null;
    const { issuer, jwks_uri: keysUrl } = document ?? {};
    if (issuer !== url) {
      const what = "issuer did not match the issuer returned by provider";
      throw new Error(`oidc: ${what}, expected ${JSON.stringify(url)} got ${JSON.stringify(issuer ?? "")}`);
    }
    if (typeof keysUrl !== "string" || keysUrl === "") throw new Error("provider did not return JWKS URL");
    const keySet = createRemoteJWKSet(new URL(keysUrl), {
      cooldownDuration: COOLDOWN_MS,
      cacheMaxAge: Number.POSITIVE_INFINITY,
      [customFetch]: (place: string) => this.#fetch(place),
    });
    // Where that fails the first token asks again.
    await keySet.reload().catch(() => {});
    return keySet;
  }

  async #fetch(url: string): Promise<Response> {
    const { fetched } = this.#options;
    try {
      const text = await httpsGet(url, this.#place);
      JSON.parse(text);
      fetched?.(text);
      return new Response(text);
    } catch (error) {
      fetched?.(undefined);
      throw error;
    }
  }

  async #refresh(): Promise<void> {
    // What is known stays in use while the issuer is away.
    await this.#keySet?.reload().catch(() => {});
    this.#schedule(REFRESH_MS, () => this.#refresh());
  }
}

/** Why a token is not the issuer's, in the words of the reference. */
function refusalOf(error: unknown, token: string, algorithms: readonly string[]): string {
  if (error instanceof errors.JOSEAlgNotAllowed) {
    const { alg } = decodeProtectedHeader(token);
    const expected = `[${algorithms.join(" ")}]`;
    return `oidc: id token signed with unsupported algorithm, expected ${expected} got ${goQuote(alg ?? "")}`;
  }
  const isUnsigned = SIGNATURE_ERRORS.some((kind) => error instanceof kind);
  return isUnsigned ? "failed to verify signature: failed to verify id token signature" : messageOf(error);
}
