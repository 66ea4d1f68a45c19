/**
 * JSON Web Tokens as etcd's `--auth-token=jwt,...` makes them: claims `username`, `revision` and `exp`,
 * signed with the operator's key. A member with the public key only can verify tokens but not issue them.
 * `jose` is loaded with the first token.
 */
import { createPrivateKey, createPublicKey, createSecretKey, type KeyObject } from "node:crypto";
import { CodedError, lookupTable } from "@quorate/base";
import {
  isShortRsaKey,
  RSA_BITS_MIN,
  signWithShortRsaKey,
  verifyWithShortRsaKey,
} from "@quorate/pki/short-rsa-jws";
import type { JWTPayload } from "jose";

/** The key material, PEM (or the secret itself for HS methods). */
export interface JwtOptions {
  readonly signMethod: string;
  readonly publicKey?: string | Buffer;
  readonly privateKey?: string | Buffer;
  /** etcd's default is five minutes. */
  readonly ttlSeconds?: number;
}

/** The claims of a verified JWT. */
export interface JwtClaims {
  readonly user: string;
  /** The auth revision at which it was issued. */
  readonly revision: number;
  /** In seconds since the epoch; infinite for a token without `exp`. */
  readonly expires: number;
}

const TTL_SECONDS = 300;
const UNSECURED = Buffer.from('{"alg":"none"}').toString("base64url");
const CURVES: Readonly<Record<string, string>> = lookupTable({
  ES256: "prime256v1",
  ES384: "secp384r1",
  ES512: "secp521r1",
});

/** Signs and verifies. Throws BAD_JWT_OPTIONS if the key does not suit the method. */
export class JwtSigner {
  readonly #method: string;
  readonly #ttlSeconds: number;
  readonly #signingKey: KeyObject | undefined;
  readonly #verifyingKey: KeyObject;

  constructor({ signMethod, privateKey, publicKey, ttlSeconds }: JwtOptions) {
    if (!/^((HS|RS|PS|ES)(256|384|512)|EdDSA)$/.test(signMethod)) {
      throw badOptions(`the sign-method ${signMethod} is unknown: use RS256, ES256, HS256, EdDSA, ...`);
    }
    this.#method = signMethod;
    this.#ttlSeconds = ttlSeconds ?? TTL_SECONDS;
    if (signMethod.startsWith("HS")) {
      const secret = privateKey ?? publicKey;
      if (!secret?.length) throw badOptions(`${signMethod} needs a priv-key`);
      this.#verifyingKey = createSecretKey(Buffer.from(secret));
      this.#signingKey = this.#verifyingKey;
      return;
    }
    const verifyingPem = publicKey || privateKey;
    if (!verifyingPem) throw badOptions(`${signMethod} needs a pub-key or a priv-key`);
    try {
      this.#signingKey = privateKey ? createPrivateKey(privateKey) : undefined;
      this.#verifyingKey = createPublicKey(verifyingPem);
    } catch (error) {
      throw badOptions(`the key can't be read as PEM: ${(error as Error).message}`);
    }
    for (const key of [this.#signingKey, this.#verifyingKey]) if (key) checkKey(signMethod, key);
  }

  /** Undefined if only the public key is known. */
  async sign(user: string, authRevision: number, nowSeconds: number): Promise<string | undefined> {
    if (!this.#signingKey) return undefined;
    const claims = { username: user, revision: authRevision, exp: Math.floor(nowSeconds) + this.#ttlSeconds };
    if (isShortRsaKey(this.#signingKey)) return signWithShortRsaKey(claims, this.#method, this.#signingKey);
    const { SignJWT } = await import("jose/jwt/sign");
    return new SignJWT(claims).setProtectedHeader({ alg: this.#method, typ: "JWT" }).sign(this.#signingKey);
  }

  /** The claims of a token; undefined for one that is malformed, forged, expired or not valid yet. */
  async verify(token: string, nowSeconds: number): Promise<JwtClaims | undefined> {
    const claims = await this.#claimsOf(token, new Date(nowSeconds * 1000)).catch(() => undefined);
    const { username, revision, exp } = claims ?? {};
    if (typeof username !== "string" || !Number.isSafeInteger(revision)) return undefined;
    return { user: username, revision: revision as number, expires: exp ?? Infinity };
  }

  async #claimsOf(token: string, currentDate: Date): Promise<JWTPayload | undefined> {
    const key = this.#verifyingKey;
    if (!isShortRsaKey(key)) {
      const { jwtVerify } = await import("jose/jwt/verify");
      return (await jwtVerify(token, key, { algorithms: [this.#method], currentDate })).payload;
    }
    const payload = verifyWithShortRsaKey(token, this.#method, key);
    // The signature is verified; this is how `jose` checks the claims alone.
    const { UnsecuredJWT } = await import("jose/jwt/unsecured");
    return (
      payload &&
      UnsecuredJWT.decode(`${UNSECURED}.${payload.toString("base64url")}.`, { currentDate }).payload
    );
  }
}

/** A key with which every token would fail is rejected at startup. */
function checkKey(
  method: string,
  { asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject,
): void {
  if (method === "EdDSA") {
    if (type !== "ed25519") throw badOptions("EdDSA needs an Ed25519 key");
  } else if (method.startsWith("ES")) {
    if (details?.namedCurve !== CURVES[method])
      throw badOptions(`${method} needs an EC key on ${CURVES[method]}`);
  } else if (type !== "rsa" || (details?.modulusLength ?? 0) < RSA_BITS_MIN) {
    throw badOptions(`${method} needs an RSA key of at least ${RSA_BITS_MIN} bits`);
  }
}

function badOptions(message: string): CodedError<"BAD_JWT_OPTIONS"> {
  return new CodedError("BAD_JWT_OPTIONS", `--auth-token: ${message}`);
}
