/**
 * Auth tokens. Both kinds are signed and self-contained, so every member accepts another's tokens, also after
 * a restart: "simple" tokens with a secret in the replicated state, JWTs with the operator's key.
 *
 * As in etcd, each use extends a simple token's TTL on that member. Other members, and this one after a
 * restart, accept it until 300 s after it was issued.
 */

import { createHmac, timingSafeEqual } from "node:crypto";
import { ETCD_DEFAULTS } from "@quorate/base";
import type { AuthStore, Caller } from "@quorate/mvcc";
import type { JwtClaims, JwtSigner } from "./jwt-signer.ts";

/** How tokens are made. */
export interface TokenOptions {
  /** Signs JWTs; simple tokens if absent. */
  readonly jwt?: JwtSigner;
  /** The TTL of simple tokens. */
  readonly ttlSeconds?: number;
}

/** Bound: simple tokens whose last use is tracked, and JWTs whose verification is cached. */
const REMEMBERED_MAX = 100_000;

/** The signed part of a simple token. */
interface SimpleClaims {
  readonly user: string;
  /** The auth revision since which the user's tokens are valid; older ones are revoked. */
  readonly since: number;
  readonly expires: number;
  /** The auth revision at which it was issued; earlier releases leave it out. */
  readonly revision?: number;
}

/** The claims of a token with a valid signature. `callerOf` decides whether it is still valid. */
export interface TokenClaims extends JwtClaims {
  /** Set for a simple token. */
  readonly simple?: { readonly token: string; readonly since: number };
}

/** Issues and verifies tokens. */
export class TokenProvider {
  readonly #options: TokenOptions;
  readonly #secret: () => Uint8Array | undefined;
  readonly #wallMs: () => number;
  /** The expiry of tokens that were used on this member, in LRU order. */
  readonly #used = new Map<string, number>();
  /** The oldest first. */
  readonly #verifiedJwts = new Map<string, JwtClaims>();

  constructor(options: TokenOptions, secret: () => Uint8Array | undefined, wallMs: () => number) {
    this.#options = options;
    this.#secret = secret;
    this.#wallMs = wallMs;
  }

  /** False until this member has applied the secret of simple tokens. */
  get canVerify(): boolean {
    return this.#options.jwt !== undefined || this.#secret() !== undefined;
  }

  /** A token for a user whose password was right; undefined if the secret is not there yet. */
  async assign(user: string, auth: AuthStore): Promise<string | undefined> {
    const nowSeconds = this.#wallMs() / 1000;
    if (this.#options.jwt) return this.#options.jwt.sign(user, auth.revision, nowSeconds);
    const secret = this.#secret();
    const since = auth.findUser(user)?.tokensSince;
    if (!secret || since === undefined) return undefined;
    const expires = Math.floor(nowSeconds) + (this.#options.ttlSeconds ?? ETCD_DEFAULTS.tokenTtlSeconds);
    const claims: SimpleClaims = { user, since, expires, revision: auth.revision };
    const body = Buffer.from(JSON.stringify(claims)).toString("base64url");
    return `${body}.${signature(secret, body).toString("base64url")}`;
  }

  /** The claims of a token, with or without "Bearer "; undefined if its signature is not valid. */
  async verify(header: string): Promise<TokenClaims | undefined> {
    const { jwt } = this.#options;
    if (!jwt) return this.verifySimple(header);
    const token = withoutScheme(header);
    const cache = this.#verifiedJwts;
    const cached = cache.get(token);
    if (cached) return cached;
    const nowSeconds = this.#wallMs() / 1000;
    const claims = await jwt.verify(token, nowSeconds);
    if (!claims) return undefined;
    for (const [oldest, { expires }] of cache) {
      if (expires >= nowSeconds && cache.size < REMEMBERED_MAX) break;
      cache.delete(oldest);
    }
    cache.set(token, claims);
    return claims;
  }

  /** `verify` for simple tokens, which needs no wait; undefined if JWTs are in use. */
  verifySimple(header: string): TokenClaims | undefined {
    const secret = this.#secret();
    const token = withoutScheme(header);
    const dot = token.indexOf(".");
    if (this.#options.jwt || !secret || dot < 0) return undefined;
    const body = token.slice(0, dot);
    const given = Buffer.from(token.slice(dot + 1), "base64url");
    const wanted = signature(secret, body);
    if (given.length !== wanted.length || !timingSafeEqual(given, wanted)) return undefined;
    const { user, since, expires, revision }: SimpleClaims = JSON.parse(
      Buffer.from(body, "base64url").toString(),
    );
    return { user, expires, revision: revision ?? since, simple: { token, since } };
  }

  /** The caller that verified claims stand for now; undefined if the token is no longer valid. */
  callerOf({ user, revision, expires, simple }: TokenClaims, auth: AuthStore): Caller | undefined {
    const nowSeconds = this.#wallMs() / 1000;
    if (!simple) return expires < nowSeconds ? undefined : { user, authRevision: revision };
    if (Math.max(expires, this.#used.get(simple.token) ?? 0) < nowSeconds) return undefined;
    // A changed password, or a user deleted and added again, revokes the earlier tokens.
    if (auth.findUser(user)?.tokensSince !== simple.since) return undefined;
    this.#noteUse(simple.token, nowSeconds);
    return { user, authRevision: auth.revision };
  }

  #noteUse(token: string, nowSeconds: number): void {
    const used = this.#used;
    used.delete(token);
    used.set(token, nowSeconds + (this.#options.ttlSeconds ?? ETCD_DEFAULTS.tokenTtlSeconds));
    const [oldest] = used;
    if (oldest !== undefined && (oldest[1] < nowSeconds || used.size > REMEMBERED_MAX))
      used.delete(oldest[0]);
  }
}

function withoutScheme(header: string): string {
  return header.replace(/^bearer /i, "");
}

function signature(secret: Uint8Array, body: string): Buffer {
  return createHmac("sha256", secret).update(body).digest();
}
