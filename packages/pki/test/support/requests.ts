/** Builds CSRs and certificates byte by byte, so that tests can write what no library would. */
import { constants, generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { encodePem } from "../../src/pem.ts";

/** A key pair. */
export interface Keys {
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

export const ecKeys = (namedCurve = "P-256"): Keys => generateKeyPairSync("ec", { namedCurve });
export const KEYS = ecKeys();

/** A tag, the shortest length, and contents; strings are UTF-8. */
export function tlv(tag: number, ...parts: (Buffer | string | number[])[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part as string)));
  const { length } = content;
  const size =
    length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

export const sequence = (...parts: Buffer[]) => tlv(0x30, ...parts);
export const oid = (hex: string) => tlv(0x06, Buffer.from(hex, "hex"));
const attribute = (id: string) => (value: string | Buffer) =>
  sequence(oid(id), typeof value === "string" ? tlv(0x0c, value) : value);
export const cn = attribute("550403");
export const o = attribute("55040a");
/** One RDN for each attribute; an array is a multi-valued RDN. */
export const name = (...rdns: (Buffer | Buffer[])[]) =>
  sequence(...rdns.map((rdn) => tlv(0x31, ...[rdn].flat())));
export const extension = (id: string, value: Buffer, isCritical = false) =>
  sequence(oid(id), ...(isCritical ? [tlv(0x01, [0xff])] : []), tlv(0x04, value));
export const requesting = (...extensions: Buffer[]) =>
  sequence(oid("2a864886f70d01090e"), tlv(0x31, sequence(...extensions)));

/** How to sign; SHA-256 without PSS by default. */
export interface Signing {
  readonly hash?: "sha1" | "sha256" | "md5";
  readonly pssSaltBytes?: number;
}

function algorithmOf(key: KeyObject, { hash = "sha256", pssSaltBytes }: Signing): Buffer {
  if (key.asymmetricKeyType === "ed25519") return sequence(oid("2b6570"));
  if (key.asymmetricKeyType === "ec")
    return sequence(oid(hash === "sha1" ? "2a8648ce3d0401" : "2a8648ce3d040302"));
  const rsa = (last: string) => oid(`2a864886f70d0101${last}`);
  if (pssSaltBytes === undefined)
    return sequence(rsa({ md5: "04", sha1: "05", sha256: "0b" }[hash]), tlv(0x05));
  const sha256 = sequence(oid("608648016503040201"), tlv(0x05));
  const salt = tlv(0xa2, tlv(0x02, [pssSaltBytes]));
  return sequence(rsa("0a"), sequence(tlv(0xa0, sha256), tlv(0xa1, sequence(rsa("08"), sha256)), salt));
}

/** The envelope of a CSR, certificate or CRL around any contents. */
export function signed(contents: Buffer, key: KeyObject, signing: Signing = {}): Buffer {
  const { hash = "sha256", pssSaltBytes: saltLength } = signing;
  const pss = saltLength !== undefined && { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength };
  const signature = sign(key.asymmetricKeyType === "ed25519" ? null : hash, contents, { key, ...pss });
  return sequence(contents, algorithmOf(key, signing), tlv(0x03, [0], signature));
}

const spki = (keys: Keys) => keys.publicKey.export({ type: "spki", format: "der" });

/** What a CSR signs. */
export function requestInfo(subject: Buffer, keys = KEYS, attributes: Buffer[] = []): Buffer {
  return sequence(tlv(0x02, [0]), subject, spki(keys), tlv(0xa0, ...attributes));
}

/** A well-signed CSR as DER. */
export function request(subject: Buffer, keys = KEYS, signing: Signing = {}): Buffer {
  return signed(requestInfo(subject, keys), keys.privateKey, signing);
}

/** `header` goes between the BEGIN line and the content. */
export function requestPem(der: Buffer, header = ""): string {
  return encodePem("CERTIFICATE REQUEST", der).replace("\n", `\n${header}`);
}

/** With the last bit flipped, which is part of the signature. */
export function withBadSignature(der: Buffer): Buffer {
  return Buffer.concat([der.subarray(0, -1), Buffer.from([der.at(-1)! ^ 1])]);
}

/** A certificate with its keys. */
export interface Issued extends Keys {
  readonly subject: Buffer;
  readonly der: Buffer;
  readonly pem: string;
}

/** What a certificate says; self-signed, and valid from a minute ago for a day, by default. */
export interface CertificateOptions extends Signing {
  readonly issuer?: Issued;
  readonly keys?: Keys;
  readonly extensions?: Buffer[];
  readonly notBeforeMs?: number;
  readonly notAfterMs?: number;
}

export const IS_CA = extension("551d13", sequence(tlv(0x01, [0xff])), true);

export function certificate(subject: Buffer, options: CertificateOptions = {}): Issued {
  const { issuer, keys = ecKeys(), extensions = [], notBeforeMs = Date.now() - 60_000 } = options;
  const { notAfterMs = notBeforeMs + 86_400_000 } = options;
  const time = (ms: number) => tlv(0x17, new Date(ms).toISOString().replace(/^..|[-:T]|\.\d+/g, ""));
  const { privateKey } = issuer ?? keys;
  const contents = sequence(
    tlv(0xa0, tlv(0x02, [2])),
    tlv(0x02, [1]),
    algorithmOf(privateKey, options),
    issuer?.subject ?? subject,
    sequence(time(notBeforeMs), time(notAfterMs)),
    subject,
    spki(keys),
    ...(extensions.length > 0 ? [tlv(0xa3, sequence(...extensions))] : []),
  );
  const der = signed(contents, privateKey, options);
  return { ...keys, subject, der, pem: encodePem("CERTIFICATE", der) };
}
