/**
 * Tokens that say who calls. Both kinds are signed and hold all that is needed, so any member takes what
 * another gave, also after a restart: "simple" ones with a secret that the members share in their state,
 * JWTs with the operator's key.
 *
 * Simple tokens last as long as they are used: a member remembers when it saw one last, as in etcd. Other
 * members, and this one after a restart, take it until 300 s after it was given.
 */

import { createHmac, timingSafeEqual } from "node:crypto";
import { ETCD_DEFAULTS } from "@quorate/base";
import type { AuthStore, Caller } from "@quorate/mvcc";
import type { JwtSigner } from "./jwt-signer.ts";

/** How tokens are made. */
export interface TokenOptions {
  /** Signs JWTs; simple tokens where absent. */
  readonly jwt?: JwtSigner;
  /** Of simple tokens. */
  readonly ttlSeconds?: number;
}

/** Bound: tokens whose use is remembered. */
const USED_MAX = 100_000;

interface Claims {
  readonly user: string;
  /** The auth revision since when the user's tokens hold: an older token of theirs is void. */
  readonly since: number;
  readonly expires: number;
}

/** Gives tokens and knows them again. */
export class TokenKeeper {
  readonly #options: TokenOptions;
  readonly #secret: () => Uint8Array | undefined;
  readonly #wallMs: () => number;
  /** Until when tokens hold that were used here; those used last are at the end. */
  readonly #used = new Map<string, number>();

  constructor(options: TokenOptions, secret: () => Uint8Array | undefined, wallMs: () => number) {
    this.#options = options;
    this.#secret = secret;
    this.#wallMs = wallMs;
  }

  /** A token for a user whose password was right; undefined where the secret is not there yet. */
  assign(user: string, auth: AuthStore): string | undefined {
    const nowSeconds = this.#wallMs() / 1000;
    if (this.#options.jwt) return this.#options.jwt.sign(user, auth.revision, nowSeconds);
    const secret = this.#secret();
    const since = auth.findUser(user)?.tokensSince;
    if (!secret || since === undefined) return undefined;
    const expires = Math.floor(nowSeconds) + (this.#options.ttlSeconds ?? ETCD_DEFAULTS.tokenTtlSeconds);
    const claims: Claims = { user, since, expires };
    const body = Buffer.from(JSON.stringify(claims)).toString("base64url");
    return `${body}.${signature(secret, body).toString("base64url")}`;
  }

  /** Whose token it is; undefined for one that is not, or no longer, good. */
  callerOf(token: string, auth: AuthStore): Caller | undefined {
    const bare = token.replace(/^bearer /i, "");
    const nowSeconds = this.#wallMs() / 1000;
    if (this.#options.jwt) return this.#options.jwt.verify(bare, nowSeconds);
    const claims = this.#claimsOf(bare);
    if (!claims || Math.max(claims.expires, this.#used.get(bare) ?? 0) < nowSeconds) return undefined;
    const user = auth.findUser(claims.user);
    // A changed password, or a user deleted and added again, ends the tokens from before.
    if (!user || user.tokensSince !== claims.since) return undefined;
    this.#noteUse(bare, nowSeconds);
    return { user: claims.user, authRevision: auth.revision };
  }

  #noteUse(token: string, nowSeconds: number): void {
    const used = this.#used;
    used.delete(token);
    used.set(token, nowSeconds + (this.#options.ttlSeconds ?? ETCD_DEFAULTS.tokenTtlSeconds));
    const [oldest] = used;
    if (oldest !== undefined && (oldest[1] < nowSeconds || used.size > USED_MAX)) used.delete(oldest[0]);
  }

  #claimsOf(token: string): Claims | undefined {
    const secret = this.#secret();
    const dot = token.indexOf(".");
    if (!secret || dot < 0) return undefined;
    const body = token.slice(0, dot);
    const given = Buffer.from(token.slice(dot + 1), "base64url");
    const wanted = signature(secret, body);
    if (given.length !== wanted.length || !timingSafeEqual(given, wanted)) return undefined;
    return JSON.parse(Buffer.from(body, "base64url").toString()) as Claims;
  }
}

function signature(secret: Uint8Array, body: string): Buffer {
  return createHmac("sha256", secret).update(body).digest();
}
