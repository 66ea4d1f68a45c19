/** X.509 certificates (RFC 5280), with the fields that validation and client authentication look at. */
import { DerValue, Tag } from "./der-value.ts";
import { parseName } from "./distinguished-name.ts";
import { type AlternativeNames, type Extension, readAlternativeNames, readExtensions } from "./extensions.ts";
import { Oid } from "./oid.ts";
import { type PublicKey, readPublicKey } from "./public-key.ts";
import { readSigned, type SignatureAlgorithm } from "./signature.ts";

/** A certificate whose signature is not verified. */
export interface Certificate extends AlternativeNames {
  readonly version: number;
  readonly algorithm: SignatureAlgorithm | undefined;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly publicKey: PublicKey;
  /** What basicConstraints says, whatever the key usage is. */
  readonly isCa: boolean;
  /** How many intermediate CAs may follow it. */
  readonly pathLengthMax: number;
  /** OIDs; empty if the certificate is not restricted. */
  readonly extendedKeyUsages: readonly string[];
  /** By OID. */
  readonly extensions: ReadonlyMap<string, Extension>;
}

/** Extensions whose value is not read here, with the type that it must have. */
const EXTENSION_TYPES = [
  [Oid.keyUsage, Tag.bitString],
  [Oid.subjectKeyIdentifier, Tag.octetString],
  [Oid.authorityKeyIdentifier, Tag.sequence],
  [Oid.nameConstraints, Tag.sequence],
  [Oid.crlDistributionPoints, Tag.sequence],
  [Oid.certificatePolicies, Tag.sequence],
  [Oid.policyConstraints, Tag.sequence],
] as const;

/** The fields of a TBSCertificate, undecoded. */
export function fieldsOf(contents: DerValue) {
  const all = contents.fields(6, 10);
  const hasVersion = all[0]!.tag === Tag.explicit;
  const [serial, algorithm, issuer, validity, subject, key, ...optional] = all.slice(hasVersion ? 1 : 0);
  if (!serial || !algorithm || !issuer || !validity || !subject || !key) {
    throw new Error("x509: malformed tbs certificate");
  }
  const version = hasVersion ? Number(all[0]!.explicit(0).integer()) + 1 : 1;
  const list = version === 3 ? optional.find(({ tag }) => tag === Tag.explicit + 3) : undefined;
  const extensions = list?.explicit(3).items() ?? [];
  return { version, serial, algorithm, issuer, validity, subject, key, extensions };
}

function basicConstraintsOf(extension: Extension | undefined): Pick<Certificate, "isCa" | "pathLengthMax"> {
  const fields = extension ? DerValue.decode(extension.value).fields(0, 2) : [];
  const hasFlag = fields[0]?.tag === Tag.boolean;
  const pathLengthMax = Number(fields[hasFlag ? 1 : 0]?.integer() ?? Number.POSITIVE_INFINITY);
  if (pathLengthMax < 0) throw new Error("x509: invalid basic constraints");
  return { isCa: hasFlag && fields[0]!.boolean(), pathLengthMax };
}

function readCertificate(envelope: DerValue): Certificate {
  const { contents, algorithm } = readSigned(envelope);
  const fields = fieldsOf(contents);
  if (fields.version < 1 || fields.version > 3) throw new Error("x509: invalid version");
  if (fields.serial.integer() < 0n) throw new Error("x509: negative serial number");
  if (!fields.algorithm.raw.equals(envelope.items()[1]!.raw)) {
    throw new Error("x509: inner and outer signature algorithm identifiers don't match");
  }
  parseName(fields.issuer);
  parseName(fields.subject);
  const [notBefore, notAfter] = fields.validity.fields(2);
  const extensions = readExtensions(fields.extensions);
  for (const [id, tag] of EXTENSION_TYPES) {
    const value = extensions.get(id)?.value;
    if (value === undefined) continue;
    const decoded = DerValue.decode(value);
    if (decoded.tag !== tag) throw new Error(`x509: invalid extension with OID "${id}"`);
    if (id !== Oid.crlDistributionPoints && id !== Oid.certificatePolicies) continue;
    for (const item of decoded.items()) item.items();
  }
  const usages = extensions.get(Oid.extendedKeyUsage);
  return {
    version: fields.version,
    algorithm,
    notBeforeMs: notBefore!.timeMs(),
    notAfterMs: notAfter!.timeMs(),
    publicKey: readPublicKey(fields.key),
    ...basicConstraintsOf(extensions.get(Oid.basicConstraints)),
    ...readAlternativeNames(extensions.get(Oid.subjectAltName)),
    extendedKeyUsages: (usages ? DerValue.decode(usages.value).items() : []).map((usage) => usage.oid()),
    extensions,
  };
}

/** From DER. Throws an Error that says what is wrong. */
export function parseCertificate(der: Buffer): Certificate {
  try {
    return readCertificate(DerValue.decode(der));
  } catch (cause) {
    if ((cause as Error).message.startsWith("x509: ")) throw cause;
    throw new Error("x509: malformed certificate", { cause });
  }
}

/** As `parseCertificate`; undefined for what is no certificate. */
export function maybeParseCertificate(der: Buffer): Certificate | undefined {
  try {
    return parseCertificate(der);
  } catch {
    return undefined;
  }
}
