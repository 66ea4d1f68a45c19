/** The keys of service account tokens, in this process: one signs, all verify. */
import { CodedError } from "@quorate/base";
import { TokenKey } from "./token-keys.ts";
import { type SignedClaims, TokenReader } from "./token-reader.ts";
import type { TokenSigner } from "./token-signer.ts";

/** PEM strings; each may have several keys. */
export interface TokenKeyTexts {
  /** The first key signs. */
  readonly signingKey: string;
  /** Keys that verify, too. */
  readonly otherKeys?: readonly string[];
}

/** Loaded with the first token, and kept: each `import()` resolves its module again. */
let jose: typeof import("jose/jws/compact/sign") | undefined;

/** The keys of one cluster. */
export class TokenKeyRing implements TokenSigner {
  readonly #reader = new TokenReader();
  #signer!: TokenKey;

  /** Throws CodedError `BadTokenKey` for a key that can't be used. */
  constructor(texts: TokenKeyTexts) {
    this.renew(texts);
  }

  /** Replaces the keys; changes nothing if it throws. */
  renew({ signingKey, otherKeys = [] }: TokenKeyTexts): void {
    const signers = TokenKey.all(signingKey);
    const signer = signers.find((key) => key.private !== undefined);
    if (signer === undefined) {
      throw new CodedError("BadTokenKey", "the key that signs service account tokens must be a private key");
    }
    this.#reader.renew([signer, ...signers, ...otherKeys.flatMap((pem) => TokenKey.all(pem))]);
    this.#signer = signer;
  }

  get keys(): readonly TokenKey[] {
    return [...this.#reader.keys.values()];
  }

  async sign(claims: object): Promise<string> {
    const { algorithm, id, private: key } = this.#signer;
    jose ??= await import("jose/jws/compact/sign");
    return new jose.CompactSign(Buffer.from(JSON.stringify(claims)))
      .setProtectedHeader({ alg: algorithm, kid: id })
      .sign(key!);
  }

  issuerOf(token: string): string | undefined {
    return this.#reader.issuerOf(token);
  }

  read(token: string): Promise<SignedClaims> {
    return this.#reader.read(token);
  }
}
