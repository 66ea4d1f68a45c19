/**
 * JWS with RSA keys of 1024 to 2047 bits. Compat: Go's libraries accept them, and `jose`, which handles every
 * other key, does not.
 */
import { constants, type KeyObject, sign, verify } from "node:crypto";

/** The least that Go accepts. */
export const RSA_BITS_MIN = 1024;
const JOSE_BITS_MIN = 2048;

/** Whether a key needs the functions of this file. */
export function isShortRsaKey({
  asymmetricKeyType: type,
  asymmetricKeyDetails: details,
}: KeyObject): boolean {
  const bits = details?.modulusLength ?? 0;
  return type === "rsa" && bits >= RSA_BITS_MIN && bits < JOSE_BITS_MIN;
}

/** A JWT in compact form; `algorithm` is one of RS256 to PS512. */
export function signWithShortRsaKey(claims: object, algorithm: string, key: KeyObject): string {
  const encode = (part: object) => Buffer.from(JSON.stringify(part)).toString("base64url");
  const signed = `${encode({ alg: algorithm, typ: "JWT" })}.${encode(claims)}`;
  const options = { key, padding: paddingOf(algorithm), saltLength: constants.RSA_PSS_SALTLEN_DIGEST };
  return `${signed}.${sign(`sha${algorithm.slice(2)}`, Buffer.from(signed), options).toString("base64url")}`;
}

/** The payload, where the key has signed the token with `algorithm` and its header says so. */
export function verifyWithShortRsaKey(token: string, algorithm: string, key: KeyObject): Buffer | undefined {
  const [, header, payload = "", signature = ""] = /^([\w-]+)\.([\w-]+)\.([\w-]+)$/.exec(token) ?? [];
  if (header === undefined || !/^[RP]S(256|384|512)$/.test(algorithm)) return undefined;
  const [signed, options] = [Buffer.from(`${header}.${payload}`), { key, padding: paddingOf(algorithm) }];
  try {
    if (!verify(`sha${algorithm.slice(2)}`, signed, options, Buffer.from(signature, "base64url")))
      return undefined;
    const { alg, crit } = JSON.parse(Buffer.from(header, "base64url").toString());
    return alg === algorithm && crit === undefined ? Buffer.from(payload, "base64url") : undefined;
  } catch {
    return undefined;
  }
}

function paddingOf(algorithm: string): number {
  return algorithm.startsWith("P") ? constants.RSA_PKCS1_PSS_PADDING : constants.RSA_PKCS1_PADDING;
}
