/** The TokenSigner port: what signs the tokens of service accounts, and knows them again. */
import type { Meter } from "@quorate/metrics";
import type { TokenKey } from "./token-keys.ts";
import type { SignedClaims } from "./token-reader.ts";

/** Keys in this process, or a program that has them. */
export interface TokenSigner {
  /** What others may verify tokens with. */
  readonly keys: readonly TokenKey[];
  /** Tokens must not live longer; absent: any life will do. */
  readonly longestSeconds?: number;
  /** The signed token. */
  sign(claims: object): Promise<string>;
  /** Whose a token says it is, whoever has signed it; undefined where it is no JWT. */
  issuerOf(token: string): string | undefined;
  /** What a token says that one of the keys has signed; the same object as long as it is known. */
  read(token: string): Promise<SignedClaims>;
  measure?(meter: Meter): void;
  close?(): void;
}
