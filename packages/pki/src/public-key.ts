/** A SubjectPublicKeyInfo, limited to what Go accepts; OpenSSL alone takes more curves and encodings. */
import { createPublicKey, ECDH, type KeyObject } from "node:crypto";
import { DerValue, Tag } from "./der-value.ts";
import { Oid } from "./oid.ts";

/** A public key. */
export interface PublicKey {
  /** "unknown" keys verify nothing. */
  readonly type: "rsa" | "ecdsa" | "ed25519" | "unknown";
  /** Of the modulus or the curve. */
  readonly bits: number;
  /** The SubjectPublicKeyInfo. Equal keys have equal bytes. */
  readonly der: Buffer;
}

const CURVES: ReadonlyMap<string, { readonly name: string; readonly bits: number }> = new Map([
  [Oid.p224, { name: "secp224r1", bits: 224 }],
  [Oid.p256, { name: "prime256v1", bits: 256 }],
  [Oid.p384, { name: "secp384r1", bits: 384 }],
  [Oid.p521, { name: "secp521r1", bits: 521 }],
]);
const UNCOMPRESSED_POINT = 4;
const ED25519_BYTES = 32;

function rsaBits(parameters: DerValue | undefined, key: Buffer): number {
  if (parameters?.tag !== Tag.null || parameters.content.length > 0) {
    throw new Error("x509: RSA key missing NULL parameters");
  }
  const fields = DerValue.decode(key).fields(2);
  const [modulus, exponent] = [fields[0]!.integer(), fields[1]!.integer()];
  if (modulus <= 0n || exponent <= 0n) throw new Error("x509: invalid RSA public key");
  return modulus.toString(2).length;
}

function curveBits(parameters: DerValue | undefined, point: Buffer): number {
  const curve = parameters?.tag === Tag.oid ? CURVES.get(parameters.oid()) : undefined;
  if (curve === undefined) throw new Error("x509: unsupported elliptic curve");
  if (point[0] !== UNCOMPRESSED_POINT) throw new Error("x509: public key is not an uncompressed point");
  try {
    ECDH.convertKey(point, curve.name);
  } catch {
    throw new Error("x509: public key is not on its curve");
  }
  return curve.bits;
}

/** Throws an Error for a malformed key of a known type. */
export function readPublicKey(info: DerValue): PublicKey {
  const [algorithm, value] = info.fields(2);
  const [id, parameters] = algorithm!.fields(1, 2);
  const [key, der] = [value!.bits(), info.raw];
  switch (id!.oid()) {
    case Oid.rsaEncryption:
      return { type: "rsa", bits: rsaBits(parameters, key), der };
    case Oid.ecPublicKey:
      return { type: "ecdsa", bits: curveBits(parameters, key), der };
    case Oid.ed25519:
      if (parameters || key.length !== ED25519_BYTES) throw new Error("x509: invalid Ed25519 public key");
      return { type: "ed25519", bits: 256, der };
    default:
      return { type: "unknown", bits: 0, der };
  }
}

/** From the DER of a SubjectPublicKeyInfo. Throws an Error that says what is wrong. */
export function parsePublicKey(der: Buffer): PublicKey {
  return readPublicKey(DerValue.decode(der));
}

/** The key for `node:crypto`. Throws an Error if OpenSSL refuses it. */
export function keyObjectOf({ der }: PublicKey): KeyObject {
  try {
    return createPublicKey({ key: der, format: "der", type: "spki" });
  } catch {
    throw new Error("x509: invalid public key");
  }
}
