/**
 * The tokens of service accounts: who issues them, for whom, and how long they live. Whether what a token
 * names still exists is the authenticators' business.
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

/** How tokens are issued: what the flags --service-account-* and --api-audiences say. */
export interface ServiceAccountIssuer {
  /** What `iss` says: the first of --service-account-issuer. */
  readonly issuer: string;
  /** Further issuers that are accepted. */
  readonly otherIssuers?: readonly string[];
  /** Of the API server; all issuers where absent. */
  readonly audiences?: readonly string[];
  /** Where others are told to find the keys; where this server is reached, where absent. */
  readonly jwksUri?: string;
  /** Longer lives are shortened; absent: nobody's. */
  readonly maxExpirationSeconds?: number;
  /** Whether kubelets' tokens live on for a year, with a warning; absent: they do. */
  readonly extendsExpiration?: boolean;
  /** Of a program that signs in place of keys (--service-account-signing-endpoint). */
  readonly signingSocket?: string;
}

/** An issuer with its keys. */
export interface ServiceAccountTokensOptions extends ServiceAccountIssuer, TokenKeyTexts {
  readonly clock: Clock;
}

/** What a token is to say. */
export interface TokenWish {
  readonly namespace: string;
  readonly account: TokenReference;
  readonly audiences: readonly string[];
  readonly expirationSeconds: number;
  /** Seconds from now; 0 for never. */
  readonly warnAfterSeconds: number;
  readonly bindings: TokenBindings;
}

/** A token as it is handed out, and the id that tells it apart in the audit log. */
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

  /** Takes other keys from now on. Throws as the constructor, and keeps the old ones then. */
  renewKeys(keys: TokenKeyTexts): void {
    if (this.#signer instanceof TokenKeyRing) this.#signer.renew(keys);
  }

  /** How long pods' tokens live where they are good for longer than they say. */
  get extendedSeconds(): number {
    return Math.min(EXTENDED_SECONDS, this.#signer.longestSeconds ?? EXTENDED_SECONDS);
  }

  measure(meter: Meter): void {
    this.#signer.measure?.(meter);
  }

  close(): void {
    this.#signer.close?.();
  }

  async issue(wish: TokenWish): Promise<IssuedToken> {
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

  /** The token that a secret of an account holds: it ends with the secret, and has no audience of its own. */
  issueForSecret(token: SecretToken): Promise<string> {
    return this.#signer.sign(legacyClaims(token));
  }

  /** Whose a token says it is, whoever has signed it; undefined where it is no JWT. */
  issuerOf(token: string): string | undefined {
    return this.#signer.issuerOf(token);
  }

  /**
   * What a token says that was signed by a key of ours, whoever issued it and however old it is; the same
   * object as long as the token is in use.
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
