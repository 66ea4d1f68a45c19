/**
 * Issues and verifies service account tokens: issuer, audiences and lifetime. The authenticators check
 * whether the bound objects still exist.
 */
import { randomUUID } from "node:crypto";
import type { Clock } from "@quorate/base";
import type { Meter } from "@quorate/metrics";
import {
  legacyClaims,
  type SecretToken,
  type ServiceAccountClaims,
  type TokenBindings,
  type TokenReference,
} from "./service-account-claims.ts";
import { TokenKeyRing, type TokenKeyTexts } from "./token-key-ring.ts";
import type { SignedClaims } from "./token-reader.ts";
import type { TokenSigner } from "./token-signer.ts";

/** The flags --service-account-* and --api-audiences. */
export interface ServiceAccountIssuer {
  /** The `iss` claim: the first of --service-account-issuer. */
  readonly issuer: string;
  /** Further issuers that are accepted. */
  readonly otherIssuers?: readonly string[];
  /** Of the API server; all issuers where absent. */
  readonly audiences?: readonly string[];
  /** The published JWKS URI; absent: this server's address. */
  readonly jwksUri?: string;
  /** Longer lifetimes are capped; absent: no limit. */
  readonly maxExpirationSeconds?: number;
  /** Whether projected tokens are extended to a year, with a warning; absent: true. */
  readonly extendsExpiration?: boolean;
  /** The socket of the external signer (--service-account-signing-endpoint). */
  readonly signingSocket?: string;
}

/** An issuer with its keys. */
export interface ServiceAccountTokensOptions extends ServiceAccountIssuer, TokenKeyTexts {
  readonly clock: Clock;
}

/** The content of a token to issue. */
export interface TokenSpec {
  readonly namespace: string;
  readonly account: TokenReference;
  readonly audiences: readonly string[];
  readonly expirationSeconds: number;
  /** Seconds from now; 0 for never. */
  readonly warnAfterSeconds: number;
  readonly bindings: TokenBindings;
}

/** A token as it is handed out, and the id that identifies it in the audit log. */
export interface IssuedToken {
  readonly token: string;
  readonly id: string;
}

const EXTENDED_SECONDS = 365 * 24 * 3600;

/** A user that is a service account: `system:serviceaccount:<namespace>:<name>`. */
export function serviceAccountUser(namespace: string, name: string): string {
  return `system:serviceaccount:${namespace}:${name}`;
}

/** The issuer of one cluster. */
export class ServiceAccountTokens {
  readonly options: ServiceAccountIssuer;
  readonly issuer: string;
  readonly audiences: readonly string[];
  /** All that are accepted. */
  readonly issuers: ReadonlySet<string>;
  readonly #signer: TokenSigner;
  readonly #clock: Clock;

  /**
   * The keys of the options sign, or else `signer`. Throws CodedError `BadTokenKey` for a key that can't be
   * used.
   */
  constructor(options: ServiceAccountTokensOptions, signer: TokenSigner = new TokenKeyRing(options)) {
    const { issuer, otherIssuers = [] } = options;
    this.options = options;
    this.issuer = issuer;
    this.issuers = new Set([issuer, ...otherIssuers]);
    this.audiences = options.audiences ?? [...this.issuers];
    this.#signer = signer;
    this.#clock = options.clock;
  }

  /** Replaces the keys. Throws as the constructor does, and then keeps the old ones. */
  renewKeys(keys: TokenKeyTexts): void {
    if (this.#signer instanceof TokenKeyRing) this.#signer.renew(keys);
  }

  /** The real lifetime of extended tokens. */
  get extendedSeconds(): number {
    return Math.min(EXTENDED_SECONDS, this.#signer.longestSeconds ?? EXTENDED_SECONDS);
  }

  measure(meter: Meter): void {
    this.#signer.measure?.(meter);
  }

  close(): void {
    this.#signer.close?.();
  }

  async issue(wish: TokenSpec): Promise<IssuedToken> {
    const now = Math.floor(this.#clock.wallMs() / 1000);
    const { namespace, account, bindings, warnAfterSeconds } = wish;
    const claims: ServiceAccountClaims = {
      aud: wish.audiences,
      exp: now + wish.expirationSeconds,
      iat: now,
      iss: this.issuer,
      jti: randomUUID(),
      "kubernetes.io": {
        namespace,
        ...bindings,
        serviceaccount: account,
        ...(warnAfterSeconds > 0 ? { warnafter: now + warnAfterSeconds } : {}),
      },
      nbf: now,
      sub: serviceAccountUser(namespace, account.name),
    };
    return { token: await this.#signer.sign(claims), id: claims.jti };
  }

  /** A legacy token for a Secret: it has no expiry and no audience. */
  issueForSecret(token: SecretToken): Promise<string> {
    return this.#signer.sign(legacyClaims(token));
  }

  /** A token's unverified issuer; undefined if it is not a JWT. */
  issuerOf(token: string): string | undefined {
    return this.#signer.issuerOf(token);
  }

  /**
   * The claims of a token signed by one of our keys, without checking issuer or expiry; the same object while
   * the token is cached.
   */
  read(token: string): Promise<SignedClaims> {
    return this.#signer.read(token);
  }

  /** The public keys: what `/openid/v1/jwks` serves. */
  keySet(): { keys: Record<string, unknown>[] } {
    return { keys: this.#signer.keys.map((key) => key.toJwk()) };
  }

  /**
   * OpenID discovery: what `/.well-known/openid-configuration` serves. `jwksUri` is where the keys are,
   * unless another place was given.
   */
  discovery(jwksUri: string): Record<string, unknown> {
    const algorithms = new Set(this.#signer.keys.map((key) => key.algorithm));
    return {
      issuer: this.issuer,
      jwks_uri: this.options.jwksUri ?? jwksUri,
      response_types_supported: ["id_token"],
      subject_types_supported: ["public"],
      id_token_signing_alg_values_supported: [...algorithms].sort(),
    };
  }

  /** Whether others can discover the keys by the issuer's name: an https URL without query and fragment. */
  get isDiscoverable(): boolean {
    const url = URL.canParse(this.issuer) ? new URL(this.issuer) : undefined;
    return url?.protocol === "https:" && url.search === "" && url.hash === "";
  }
}
