/**
 * PKCS #10 certificate signing requests (RFC 2986): the one parser for validation and admission.
 *
 * Safety: it returns the subject and key that Go's `pem.Decode` and `x509.ParseCertificateRequest` return, or
 * it throws. Signers use those, so admission judges what is going to be signed.
 */
import { DerValue, Tag } from "./der-value.ts";
import { parseName, type Subject } from "./distinguished-name.ts";
import { readAlternativeNames, readExtensions } from "./extensions.ts";
import { Oid } from "./oid.ts";
import { decodePem, PEM_BEGIN } from "./pem.ts";
import { type PublicKey, readPublicKey } from "./public-key.ts";
import { readSigned, type Signed } from "./signature.ts";

/** A CSR whose signature is not verified yet: pass it and its key to `verifySignature`. */
export interface CertificateRequest extends Signed {
  readonly subject: Subject;
  readonly publicKey: PublicKey;
}

function requestedExtensions(attribute: DerValue): readonly DerValue[] {
  const [type, values] = attribute.fields(2);
  const [first] = values!.items(Tag.set);
  return type!.oid() === Oid.extensionRequest && first ? first.items() : [];
}

/** From DER. Throws an Error that says what is wrong. */
export function parseCertificateRequest(der: Buffer): CertificateRequest {
  const { contents, ...signed } = readSigned(DerValue.decode(der));
  const [version, subject, key, attributes] = contents.fields(4);
  version!.integer();
  const extensions = readExtensions(attributes!.items(Tag.explicit).flatMap(requestedExtensions));
  readAlternativeNames(extensions.get(Oid.subjectAltName));
  return { ...signed, subject: parseName(subject!), publicKey: readPublicKey(key!) };
}

/** From the first block of PEM, as in `spec.request`. Throws an Error that says what is wrong. */
export function parsePemCertificateRequest(pem: Buffer): CertificateRequest {
  const text = pem.toString("latin1");
  const [block] = decodePem(text);
  if (block?.type !== "CERTIFICATE REQUEST") throw new Error("PEM block type must be CERTIFICATE REQUEST");
  // Deviation: PEM readers differ in which malformed blocks they skip, so a signer might take an earlier one.
  if (block.offset !== text.indexOf(PEM_BEGIN)) {
    throw new Error("a malformed PEM block precedes the CERTIFICATE REQUEST: remove it");
  }
  return parseCertificateRequest(block.bytes);
}
