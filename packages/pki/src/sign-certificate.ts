/** Issues X.509 certificates (RFC 5280): encoded by asn1js, signed by `node:crypto`. */
import { createHash, type KeyObject, randomBytes, sign, X509Certificate } from "node:crypto";
import { parseIp } from "@quorate/object";
import type { BaseBlock } from "asn1js";
import { fieldsOf } from "./certificate.ts";
import { DerValue } from "./der-value.ts";
import { NameType, readExtensions } from "./extensions.ts";
import { loadAsn1js } from "./load-asn1js.cjs";
import { Oid } from "./oid.ts";
import { encodePem } from "./pem.ts";

/** What a new certificate says. */
export interface CertificateTemplate {
  readonly commonName?: string;
  readonly organizations?: readonly string[];
  /** DNS names and IP addresses. */
  readonly hosts?: readonly string[];
  readonly usages?: readonly ("serverAuth" | "clientAuth")[];
  readonly isCa: boolean;
  readonly notBefore: Date;
  readonly notAfter: Date;
  readonly publicKey: KeyObject;
}

/** Who signs. */
export interface CertificateSigner {
  readonly key: KeyObject;
  /** From `issuerOf`; absent for a self-signed certificate. */
  readonly issuer?: Issuer;
}

/** A CA's name and key identifier, byte for byte: clients find the CA by them. */
export interface Issuer {
  readonly name: BaseBlock;
  readonly keyId?: Buffer;
}

const CONTEXT_SPECIFIC = 3;
const VERSION_3 = 2;
const FIRST_GENERALIZED_YEAR = 2050;
/** digitalSignature; for a CA also keyCertSign and cRLSign. */
const KEY_USAGE = { leaf: { bits: 0b1000_0000, unusedBits: 7 }, ca: { bits: 0b1000_0110, unusedBits: 1 } };

const asn1 = loadAsn1js();
const sequence = (...value: BaseBlock[]) => new asn1.Sequence({ value });
const oid = (value: string) => new asn1.ObjectIdentifier({ value });
const encode = (value: BaseBlock) => Buffer.from(value.toBER());
const decode = (der: Buffer) => asn1.fromBER(der, { parseEmbedded: false }).result;
const explicit = (tagNumber: number, value: BaseBlock) =>
  new asn1.Constructed({ idBlock: { tagClass: CONTEXT_SPECIFIC, tagNumber }, value: [value] });
const implicit = (tagNumber: number, valueHex: Uint8Array) =>
  new asn1.Primitive({ idBlock: { tagClass: CONTEXT_SPECIFIC, tagNumber }, valueHex });

function nameOf({ organizations = [], commonName }: CertificateTemplate): BaseBlock {
  const rdn = (type: string, value: string) =>
    new asn1.Set({ value: [sequence(oid(type), new asn1.Utf8String({ value }))] });
  return sequence(
    ...organizations.map((name) => rdn(Oid.organization, name)),
    ...(commonName === undefined ? [] : [rdn(Oid.commonName, commonName)]),
  );
}

function timeOf(date: Date): BaseBlock {
  const valueDate = new Date(Math.floor(date.getTime() / 1000) * 1000);
  const isShort = date.getUTCFullYear() < FIRST_GENERALIZED_YEAR;
  return isShort ? new asn1.UTCTime({ valueDate }) : new asn1.GeneralizedTime({ valueDate });
}

function extension(id: string, value: BaseBlock, isCritical = false): BaseBlock {
  const critical = isCritical ? [new asn1.Boolean({ value: true })] : [];
  return sequence(oid(id), ...critical, new asn1.OctetString({ valueHex: value.toBER() }));
}

function alternativeName(host: string): BaseBlock {
  const address = parseIp(host);
  if (address) return implicit(NameType.ip, Uint8Array.from(address));
  return implicit(NameType.dns, Buffer.from(host, "latin1"));
}

function extensionsOf(template: CertificateTemplate, key: Buffer, issuerKeyId?: Buffer): BaseBlock {
  const { isCa, usages = [], hosts = [] } = template;
  const { bits, unusedBits } = isCa ? KEY_USAGE.ca : KEY_USAGE.leaf;
  const list = [
    extension(Oid.basicConstraints, isCa ? sequence(new asn1.Boolean({ value: true })) : sequence(), true),
    extension(Oid.keyUsage, new asn1.BitString({ valueHex: Uint8Array.of(bits), unusedBits }), true),
  ];
  if (usages.length > 0) {
    list.push(extension(Oid.extendedKeyUsage, sequence(...usages.map((usage) => oid(Oid[usage])))));
  }
  if (isCa) {
    const valueHex = createHash("sha1").update(DerValue.decode(key).fields(2)[1]!.bits()).digest();
    list.push(extension(Oid.subjectKeyIdentifier, new asn1.OctetString({ valueHex })));
  }
  if (issuerKeyId) list.push(extension(Oid.authorityKeyIdentifier, sequence(implicit(0, issuerKeyId))));
  if (hosts.length > 0) list.push(extension(Oid.subjectAltName, sequence(...hosts.map(alternativeName))));
  return explicit(3, sequence(...list));
}

/** From the first certificate of a PEM text. Throws an Error if there is none. */
export function issuerOf(pem: string): Issuer {
  const certificate = new X509Certificate(pem).raw;
  const { subject, extensions } = fieldsOf(DerValue.decode(certificate).fields(3)[0]!);
  const keyId = readExtensions(extensions).get(Oid.subjectKeyIdentifier);
  return { name: decode(subject.raw), keyId: keyId && DerValue.decode(keyId.value).octets() };
}

function algorithmOf(key: KeyObject): { readonly identifier: BaseBlock; readonly hash: string | null } {
  if (key.asymmetricKeyType === "ed25519") return { identifier: sequence(oid(Oid.ed25519)), hash: null };
  if (key.asymmetricKeyType === "rsa") {
    return { identifier: sequence(oid(Oid.sha256WithRsa), new asn1.Null()), hash: "sha256" };
  }
  if (key.asymmetricKeyDetails?.namedCurve === "secp521r1") {
    return { identifier: sequence(oid(Oid.ecdsaWithSha512)), hash: "sha512" };
  }
  return { identifier: sequence(oid(Oid.ecdsaWithSha256)), hash: "sha256" };
}

/** A positive random number of 16 bytes. */
function serialNumber(): BaseBlock {
  const valueHex = randomBytes(16);
  valueHex[0] = (valueHex[0]! & 0x7f) | 0x01;
  return new asn1.Integer({ valueHex });
}

/** The certificate as PEM. */
export function signCertificate(template: CertificateTemplate, signer: CertificateSigner): string {
  const { identifier, hash } = algorithmOf(signer.key);
  const subject = nameOf(template);
  const { issuer } = signer;
  const key = template.publicKey.export({ type: "spki", format: "der" });
  const contents = sequence(
    explicit(0, new asn1.Integer({ value: VERSION_3 })),
    serialNumber(),
    identifier,
    issuer?.name ?? subject,
    sequence(timeOf(template.notBefore), timeOf(template.notAfter)),
    subject,
    decode(key),
    extensionsOf(template, key, issuer?.keyId),
  );
  const signature = new asn1.BitString({ valueHex: sign(hash, encode(contents), signer.key) });
  return encodePem("CERTIFICATE", encode(sequence(contents, identifier, signature)));
}
