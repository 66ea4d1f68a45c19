/**
 * An issuer's JSON Web Key Set, used as go-oidc uses it: every key with the token's `kid` is tried, or all
 * where it names none. A key's `use`, `key_ops` and `alg` are not checked.
 */
import { createPublicKey, type JsonWebKey, type KeyObject } from "node:crypto";
import { fieldOf, objectsIn, stringIn } from "@quorate/object";
import { isShortRsaKey, verifyWithShortRsaKey } from "@quorate/pki/short-rsa-jws";
import { compactVerify, type ProtectedHeaderParameters } from "jose";

/** A public key and its name, "" for none. */
export interface IssuerKey {
  readonly id: string;
  readonly key: KeyObject;
}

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
    const payload = isShortRsaKey(key)
      ? verifyWithShortRsaKey(token, header.alg!, key)
      : (await compactVerify(token, key, { algorithms: [header.alg!] }).catch(() => undefined))?.payload;
    if (payload !== undefined) return Buffer.from(payload);
  }
  return undefined;
}
