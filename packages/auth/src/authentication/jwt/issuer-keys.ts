/**
 * The public keys (JWKS) of a token issuer, found by OIDC discovery. The issuer may start after this server,
 * or run on this cluster, so discovery is retried until it succeeds. Keys are fetched again for a token that
 * no cached key verifies, and periodically, so that removed keys are dropped.
 */

import { setTimeout as pause } from "node:timers/promises";
import { type Clock, type Log, messageOf, type Timer } from "@quorate/base";
import { throttledLog } from "@quorate/config";
import { goQuote } from "@quorate/object";
import { type DocumentRoute, getDocument } from "@quorate/webhook";
import { decodeProtectedHeader } from "jose";
import { findPayload, type IssuerKey, parseKeySet } from "./key-set.ts";

/** An issuer's URLs and CA bundle. */
export interface IssuerPlace extends DocumentRoute {
  /** The `iss` of its tokens. */
  readonly url: string;
  /** Of the discovery document, where it is not under `url`. */
  readonly discoveryUrl?: string;
}

/** Its dependencies. */
export interface IssuerKeysOptions {
  readonly clock: Clock;
  readonly log: Log;
  /** Called with each key set; with undefined if the fetch failed. */
  readonly fetched?: (keySet: string | undefined) => void;
}

const DISCOVERY = "/.well-known/openid-configuration";
const AGAIN_MS = 10_000;
const REFRESH_MS = 10 * 60_000;
/** Bound: invalid tokens cause at most one fetch in this time. */
const COOLDOWN_MS = 200;
/** A fetch that hangs holds up the next one for this long. */
const SLOW_FETCH_MS = 2_000;

/** Fetches the keys from `start` until `stop`. */
export class IssuerKeys {
  readonly #place: IssuerPlace;
  readonly #options: IssuerKeysOptions;
  readonly #throttledLog: Log;
  #keysUrl: string | undefined;
  #keys: readonly IssuerKey[] = [];
  /** The fetch that has not begun yet, and the end of the cooldown behind the last one. */
  #nextFetch: Promise<void> | undefined;
  #cooledDown: Promise<unknown> = Promise.resolve();
  /** How many fetches have begun, and which of them brought the keys. */
  #fetches = 0;
  #keysFetch = 0;
  #problem = "not initialized";
  #timer: Timer | undefined;
  #looking: Promise<void> | undefined;
  #isStopped = false;

  constructor(place: IssuerPlace, options: IssuerKeysOptions) {
    this.#place = place;
    this.#options = options;
    this.#throttledLog = throttledLog(options.log, options.clock);
  }

  /** Why tokens can't be verified yet; undefined once they can. */
  get problem(): string | undefined {
    return this.#keysUrl === undefined ? this.#problem : undefined;
  }

  /** Resolves after the first attempt, successful or not. */
  start(): Promise<void> {
    this.#looking ??= this.#validate();
    return this.#looking;
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  /** The payload of a token that one of the keys has signed; rejects with an Error that says why not. */
  async verify(token: string, algorithms: readonly string[]): Promise<Buffer> {
    if (this.#keysUrl === undefined) throw new Error(this.#problem);
    const header = decodeProtectedHeader(token);
    if (!algorithms.includes(header.alg!)) {
      const expected = `expected [${algorithms.join(" ")}] got ${goQuote(String(header.alg ?? ""))}`;
      throw new Error(`oidc: id token signed with unsupported algorithm, ${expected}`);
    }
    let payload = await findPayload(token, header, this.#keys);
    if (payload === undefined) {
      await this.#reload().catch((error: unknown) => {
        throw new Error(`failed to verify signature: fetching keys ${messageOf(error)}`, { cause: error });
      });
      payload = await findPayload(token, header, this.#keys);
    }
    if (payload !== undefined) return payload;
    throw new Error("failed to verify signature: failed to verify id token signature");
  }

  /** Safety: resolves after a fetch that began after the call. An earlier one may have missed a new key. */
  #reload(): Promise<void> {
    this.#nextFetch ??= this.#cooledDown.then(() => {
      this.#nextFetch = undefined;
      const fetching = this.#fetch(this.#keysUrl!);
      const slow = pause(SLOW_FETCH_MS, undefined, { ref: false });
      this.#cooledDown = Promise.allSettled([Promise.race([fetching, slow]), pause(COOLDOWN_MS)]);
      return fetching;
    });
    return this.#nextFetch;
  }

  async #validate(): Promise<void> {
    try {
      const keysUrl = await this.#discover();
      // If this fails, the first token retries.
      await this.#fetch(keysUrl).catch(() => {});
      this.#keysUrl = keysUrl;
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
      this.#schedule(AGAIN_MS, () => this.#validate());
    }
  }

  #schedule(delayMs: number, run: () => Promise<void>): void {
    if (!this.#isStopped) this.#timer = this.#options.clock.setTimer(delayMs, () => void run());
  }

  async #discover(): Promise<string> {
    const { url, discoveryUrl = url.replace(/\/$/, "") + DISCOVERY } = this.#place;
    const document = JSON.parse(await getDocument(discoveryUrl, this.#place)) as Record<
      string,
      unknown
    > | null;
    const { issuer, jwks_uri: keysUrl } = document ?? {};
    if (issuer !== url) {
      const what = "issuer did not match the issuer returned by provider";
      throw new Error(`oidc: ${what}, expected ${JSON.stringify(url)} got ${JSON.stringify(issuer ?? "")}`);
    }
    if (typeof keysUrl !== "string" || keysUrl === "") throw new Error("provider did not return JWKS URL");
    return keysUrl;
  }

  async #fetch(url: string): Promise<void> {
    const { fetched } = this.#options;
    const fetch = ++this.#fetches;
    try {
      const text = await getDocument(url, this.#place);
      // Safety: a late response must not bring back a key that the issuer has removed since.
      if (fetch < this.#keysFetch) return;
      this.#keys = parseKeySet(text);
      this.#keysFetch = fetch;
      fetched?.(text);
    } catch (error) {
      fetched?.(undefined);
      const fields = { issuer: this.#place.url, why: messageOf(error) };
      this.#throttledLog("warn", "the keys of an issuer can't be fetched; the cached ones stay", fields);
      throw error;
    }
  }

  async #refresh(): Promise<void> {
    // Cached keys stay in use while the issuer is unreachable.
    await this.#reload().catch(() => {});
    this.#schedule(REFRESH_MS, () => this.#refresh());
  }
}
