/** The TokenSigner port: signs and verifies service account tokens. */
import type { Meter } from "@quorate/metrics";
import type { TokenKey } from "./token-keys.ts";
import type { SignedClaims } from "./token-reader.ts";

/** Local keys, or an external signer. */
export interface TokenSigner {
  /** The public keys to publish. */
  readonly keys: readonly TokenKey[];
  /** The maximum token lifetime; absent: no limit. */
  readonly longestSeconds?: number;
  /** The signed token. */
  sign(claims: object): Promise<string>;
  /** A token's unverified issuer; undefined if it is not a JWT. */
  issuerOf(token: string): string | undefined;
  /** The claims of a token that one of the keys has signed; the same object while it is cached. */
  read(token: string): Promise<SignedClaims>;
  measure?(meter: Meter): void;
  close?(): void;
}
