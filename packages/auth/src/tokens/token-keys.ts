/**
 * The keys of service account tokens: one signs, all verify. A key is named by the hash of its public part,
 * as kube-apiserver names it, so that every member publishes the same key set.
 */
import { createHash, createPrivateKey, createPublicKey, type KeyObject } from "node:crypto";
import { CodedError, lookupTable, messageOf } from "@quorate/base";
import { decodePemFile, encodePem } from "@quorate/pki";

/** JSON Web Algorithms that keys of ours can have. */
export type TokenAlgorithm = "RS256" | "ES256" | "ES384" | "ES512";

const CURVES: Readonly<Record<string, TokenAlgorithm>> = lookupTable({
  prime256v1: "ES256",
  secp384r1: "ES384",
  secp521r1: "ES512",
});
/** The parameter blocks that OpenSSL writes next to a key. */
const PARAMETERS = "EC PARAMETERS";

/** One key, for verifying and, where it has a private part, for signing. */
export class TokenKey {
  readonly id: string;
  readonly algorithm: TokenAlgorithm;
  readonly public: KeyObject;
  readonly private: KeyObject | undefined;

  /**
   * Reads a PEM public or private key; `name` is its key ID, if an external signer has assigned one. Throws
   * CodedError `BadTokenKey` that says what is wrong with it.
   */
  constructor(pem: string, name?: string) {
    try {
      this.private = pem.includes("PRIVATE KEY") ? createPrivateKey(pem) : undefined;
      this.public = createPublicKey(pem);
    } catch (error) {
      throw unreadable(error);
    }
    this.algorithm = algorithmOf(this.public);
    const der = this.public.export({ type: "spki", format: "der" });
    this.id = name ?? createHash("sha256").update(der).digest("base64url");
  }

  /** All keys of a string, which may have several, and certificates among them. */
  static all(pem: string): TokenKey[] {
    let blocks: string[];
    try {
      blocks = decodePemFile(pem).flatMap(({ type, bytes }) =>
        type === PARAMETERS ? [] : encodePem(type, bytes),
      );
    } catch (error) {
      throw unreadable(error);
    }
    return (blocks.length === 0 ? [pem] : blocks).map((block) => new TokenKey(block));
  }

  /** RFC 7517, the public half. */
  toJwk(): Record<string, unknown> {
    return { use: "sig", kid: this.id, alg: this.algorithm, ...this.public.export({ format: "jwk" }) };
  }
}

function unreadable(error: unknown): CodedError {
  return new CodedError(
    "BadTokenKey",
    `the key of service account tokens can't be read: ${messageOf(error)}`,
  );
}

function algorithmOf(key: KeyObject): TokenAlgorithm {
  if (key.asymmetricKeyType === "rsa") return "RS256";
  const curve = CURVES[key.asymmetricKeyDetails?.namedCurve ?? ""];
  if (curve !== undefined) return curve;
  const wanted = "it must be RSA or ECDSA on P-256, P-384 or P-521";
  const message = `the key of service account tokens is of type ${key.asymmetricKeyType}; ${wanted}`;
  throw new CodedError("BadTokenKey", message);
}
