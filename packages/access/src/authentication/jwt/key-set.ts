/**
 * An issuer's JSON Web Key Set, used as go-oidc uses it: every key with the token's `kid` is tried, or all
 * where it names none. A key's `use`, `key_ops` and `alg` are not looked at.
 */
import { constants, createPublicKey, type JsonWebKey, type KeyObject, verify } from "node:crypto";
import { fieldOf, objectsIn, stringIn } from "@quorate/object";
import { compactVerify, type ProtectedHeaderParameters } from "jose";

/** A public key and its name, "" for none. */
export interface IssuerKey {
  readonly id: string;
  readonly key: KeyObject;
}

const RSA_BITS_MIN = 1024;
const JOSE_RSA_BITS_MIN = 2048;

/** The public keys that can be used; throws where the text is no key set. */
export function parseKeySet(text: string): IssuerKey[] {
  const set: unknown = JSON.parse(text);
  if (!Array.isArray(fieldOf(set, "keys")))
    throw new Error("oidc: failed to decode keys: there is no list of keys");
  return objectsIn(set, "keys").flatMap((jwk) => {
    try {
      return { id: stringIn(jwk, "kid"), key: createPublicKey({ key: jwk as JsonWebKey, format: "jwk" }) };
    } catch {
      return [];
    }
  });
}

/** The payload, where one of the keys has signed the token. The header's `alg` must be an allowed one. */
export async function findPayload(
  token: string,
  header: ProtectedHeaderParameters,
  keys: readonly IssuerKey[],
): Promise<Buffer | undefined> {
  for (const { id, key } of keys) {
    if (header.kid && header.kid !== id) continue;
    const bits = key.asymmetricKeyDetails?.modulusLength ?? JOSE_RSA_BITS_MIN;
    if (bits >= JOSE_RSA_BITS_MIN) {
      const verified = await compactVerify(token, key, { algorithms: [header.alg!] }).catch(() => undefined);
      if (verified) return Buffer.from(verified.payload);
    } else if (bits >= RSA_BITS_MIN && isSignedByShortKey(token, header, key)) {
      return Buffer.from(token.split(".")[1]!, "base64url");
    }
  }
  return undefined;
}

/** Compat: Go accepts RSA keys from 1024 bits on, jose only from 2048. */
function isSignedByShortKey(
  token: string,
  { alg = "", crit }: ProtectedHeaderParameters,
  key: KeyObject,
): boolean {
  const [, signed, signature] = /^([\w-]+\.[\w-]+)\.([\w-]+)$/.exec(token) ?? [];
  const [, scheme, hashBits] = /^([RP])S(256|384|512)$/.exec(alg) ?? [];
  if (signed === undefined || scheme === undefined || crit !== undefined) return false;
  const padding = scheme === "P" ? constants.RSA_PKCS1_PSS_PADDING : constants.RSA_PKCS1_PADDING;
  return verify(
    `sha${hashBits}`,
    Buffer.from(signed),
    { key, padding },
    Buffer.from(signature!, "base64url"),
  );
}
