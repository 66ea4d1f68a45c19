/** Reads client certificates from PEM, DER and kubeconfig files, and describes them as records. */
import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import type { CertificateRecord } from "@quorate/auth/certificate-records";
import { CodedError, messageOf, textOfFile } from "@quorate/base";
import { readKubeconfigUsers } from "@quorate/client/kubeconfig";

const DER_SEQUENCE = 0x30;

/** The record of a certificate; of a chain, that of its first. */
export function recordOf(certificate: X509Certificate): CertificateRecord {
  const { subject } = certificate.toLegacyObject();
  return {
    user: [subject?.CN ?? ""].flat().at(-1) ?? "",
    serial: certificate.serialNumber,
    groups: [subject?.O ?? []].flat(),
    notBefore: new Date(certificate.validFrom).toISOString(),
    notAfter: new Date(certificate.validTo).toISOString(),
  };
}

/** Every certificate in PEM text, in order. Throws for one that is damaged. */
export function certificatesIn(pem: string): X509Certificate[] {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
  return blocks.map((block) => new X509Certificate(block));
}

/** The certificate with its intermediates; of a kubeconfig, its current user's. Throws BAD_FLAGS. */
export async function readCertificateFile(file: string): Promise<X509Certificate[]> {
  const bad = (why: string) => new CodedError("BAD_FLAGS", `--file ${file}: ${why}`);
  let chain: X509Certificate[];
  try {
    const bytes = await readFile(file);
    const isDer = bytes[0] === DER_SEQUENCE && (bytes[1] ?? 0) >= 0x80;
    chain = isDer ? [new X509Certificate(bytes)] : certificatesIn(textOfFile(bytes));
  } catch (error) {
    throw bad(`it can't be read: ${messageOf(error)}`);
  }
  if (chain.length === 0) {
    const { byName, fallback } = await readKubeconfigUsers("--file", file);
    chain = certificatesIn(String(byName[fallback ?? Object.keys(byName)[0] ?? ""]?.cert ?? ""));
  }
  if (chain.length > 0) return chain;
  throw bad("it holds no client certificate: give a certificate, or a kubeconfig whose current user has one");
}
