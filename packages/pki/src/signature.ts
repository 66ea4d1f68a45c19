/** Signatures in the algorithms that Go's `crypto/x509` accepts, verified by `node:crypto`. */
import { constants, verify } from "node:crypto";
import { type DerValue, Tag } from "./der-value.ts";
import { Oid } from "./oid.ts";
import { keyObjectOf, type PublicKey } from "./public-key.ts";

/** How something is signed. */
export interface SignatureAlgorithm {
  readonly keyType: PublicKey["type"];
  /** Null for Ed25519. */
  readonly hash: "sha1" | "sha256" | "sha384" | "sha512" | null;
  /** Set for RSASSA-PSS. */
  readonly saltBytes?: number;
}

/** Bytes with their signature. */
export interface Signed {
  /** Undefined for one that is unknown or broken, such as MD5. */
  readonly algorithm: SignatureAlgorithm | undefined;
  readonly data: Buffer;
  readonly signature: Buffer;
}

const ALGORITHMS = new Map<string, SignatureAlgorithm>([
  [Oid.sha1WithRsa, { keyType: "rsa", hash: "sha1" }],
  [Oid.sha1WithRsaIso, { keyType: "rsa", hash: "sha1" }],
  [Oid.sha256WithRsa, { keyType: "rsa", hash: "sha256" }],
  [Oid.sha384WithRsa, { keyType: "rsa", hash: "sha384" }],
  [Oid.sha512WithRsa, { keyType: "rsa", hash: "sha512" }],
  [Oid.ecdsaWithSha1, { keyType: "ecdsa", hash: "sha1" }],
  [Oid.ecdsaWithSha256, { keyType: "ecdsa", hash: "sha256" }],
  [Oid.ecdsaWithSha384, { keyType: "ecdsa", hash: "sha384" }],
  [Oid.ecdsaWithSha512, { keyType: "ecdsa", hash: "sha512" }],
]);
/** By hash: Go wants a salt as long as the hash, and the same hash in the mask generation function. */
const PSS_ALGORITHMS = new Map<string, SignatureAlgorithm>([
  [Oid.sha256, { keyType: "rsa", hash: "sha256", saltBytes: 32 }],
  [Oid.sha384, { keyType: "rsa", hash: "sha384", saltBytes: 48 }],
  [Oid.sha512, { keyType: "rsa", hash: "sha512", saltBytes: 64 }],
]);
const RSA_BITS_MIN = 1024;
const RSA_EXPONENT_MAX = 2n ** 31n - 1n;

function hashOid(identifier: DerValue): string {
  const [id, parameters] = identifier.fields(1, 2);
  return !parameters || (parameters.tag === Tag.null && parameters.content.length === 0) ? id!.oid() : "";
}

function pssAlgorithm(parameters: DerValue): SignatureAlgorithm | undefined {
  const [hash, mask, salt, trailer] = parameters.fields(0, 4);
  if (!hash || !mask || !salt || hash.tag !== Tag.explicit) return undefined;
  const id = hashOid(hash.explicit(0));
  const [maskId, maskHash] = mask.explicit(1).fields(2);
  if (maskId!.oid() !== Oid.mgf1 || hashOid(maskHash!) !== id) return undefined;
  if (trailer && trailer.explicit(3).integer() !== 1n) return undefined;
  const algorithm = PSS_ALGORITHMS.get(id);
  return algorithm?.saltBytes === Number(salt.explicit(2).integer()) ? algorithm : undefined;
}

function algorithmOf(identifier: DerValue): SignatureAlgorithm | undefined {
  const [id, parameters] = identifier.fields(1, 2);
  const oid = id!.oid();
  if (oid === Oid.rsaPss) return parameters && pssAlgorithm(parameters);
  if (oid === Oid.ed25519) return parameters ? undefined : { keyType: "ed25519", hash: null };
  return ALGORITHMS.get(oid);
}

/** The envelope of a certificate, CSR or CRL: contents, algorithm, signature. Throws if malformed. */
export function readSigned(envelope: DerValue): Signed & { readonly contents: DerValue } {
  const [contents, identifier, signature] = envelope.fields(3);
  const algorithm = algorithmOf(identifier!);
  return { contents: contents!, algorithm, data: contents!.raw, signature: signature!.bits() };
}

/** Whether a key is of a type and size that Go verifies signatures with. */
export function isUsableKey(key: PublicKey): boolean {
  if (key.type !== "rsa") return key.type !== "unknown";
  // Safety: with an exponent of 1 anybody can sign.
  const exponent = keyObjectOf(key).asymmetricKeyDetails?.publicExponent ?? 0n;
  return key.bits >= RSA_BITS_MIN && exponent > 1n && exponent <= RSA_EXPONENT_MAX && exponent % 2n === 1n;
}

/** Throws an Error that says why, unless `key` made the signature. */
export function verifySignature({ algorithm, data, signature }: Signed, key: PublicKey): void {
  if (algorithm === undefined || key.type === "unknown") {
    throw new Error("x509: cannot verify signature: algorithm unimplemented");
  }
  if (algorithm.keyType !== key.type) {
    throw new Error(`x509: signature algorithm is for ${algorithm.keyType} keys, but the key is ${key.type}`);
  }
  if (!isUsableKey(key)) {
    throw new Error(`crypto/rsa: insecure key: use ${RSA_BITS_MIN} bits or more and the exponent 65537`);
  }
  const { hash, saltBytes } = algorithm;
  const pss = saltBytes !== undefined && {
    padding: constants.RSA_PKCS1_PSS_PADDING,
    saltLength: saltBytes,
  };
  const isWhole = key.type !== "rsa" || signature.length === Math.ceil(key.bits / 8);
  if (isWhole && verify(hash, data, { key: keyObjectOf(key), ...pss }, signature)) return;
  if (key.type === "rsa") throw new Error("crypto/rsa: verification error");
  throw new Error(`x509: ${key.type === "ecdsa" ? "ECDSA" : "Ed25519"} verification failure`);
}

/** Whether `signature` is the key's over `data`: with SHA-256 unless it is Ed25519, and for RSA with PSS. */
export function provesPossession(key: PublicKey, data: Buffer, signature: Buffer): boolean {
  const algorithm: SignatureAlgorithm = {
    keyType: key.type,
    hash: key.type === "ed25519" ? null : "sha256",
    ...(key.type === "rsa" && { saltBytes: constants.RSA_PSS_SALTLEN_AUTO }),
  };
  try {
    verifySignature({ algorithm, data, signature }, key);
    return true;
  } catch {
    return false;
  }
}
