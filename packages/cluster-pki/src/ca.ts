/** Issues ECDSA P-256 certificates, backdated an hour for clock skew; valid for a year, a CA for ten. */
import { createPrivateKey, generateKeyPair, type KeyObject } from "node:crypto";
import { promisify } from "node:util";
import { type CertificateSigner, issuerOf, signCertificate } from "@quorate/pki/sign";
import { signingCertificate } from "./ca-bundle.ts";
import type { CertificateFiles, CertificateRequest } from "./certificate-request.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const CA_DAYS = 3_650;
const CERTIFICATE_DAYS = 365;

const generateKeys = promisify(generateKeyPair);

/** A start issues several certificates from one CA, and parsing it costs more than signing. */
const signers = new WeakMap<CertificateFiles, CertificateSigner>();

function signerOf(ca: CertificateFiles): CertificateSigner {
  const signer = signers.get(ca) ?? {
    key: createPrivateKey(ca.key),
    issuer: issuerOf(signingCertificate(ca).toString()),
  };
  signers.set(ca, signer);
  return signer;
}

/** The period in which a certificate is valid. */
export interface Validity {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

/** A CA; with `validity`, every certificate that it issues is valid for that period. */
export interface IssuingCa extends CertificateFiles {
  readonly validity?: Validity;
}

function validity(days: number): Validity {
  const now = Date.now();
  return { notBefore: new Date(now - HOUR_MS), notAfter: new Date(now + days * DAY_MS) };
}

/** SEC1: sec1-key.ts says who needs it. */
function pemOf(key: KeyObject): string {
  return key.export({ type: "sec1", format: "pem" }) as string;
}

/** A new self-signed CA, as PEM. */
export async function issueCa(commonName: string, period?: Validity): Promise<IssuingCa> {
  const { publicKey, privateKey } = await generateKeys("ec", { namedCurve: "P-256" });
  const template = { commonName, isCa: true, ...(period ?? validity(CA_DAYS)), publicKey };
  const certificate = signCertificate(template, { key: privateKey });
  return { certificate, key: pemOf(privateKey), ...(period && { validity: period }) };
}

/** A certificate signed by the CA, as PEM. */
export async function issueCertificate(
  ca: IssuingCa,
  request: CertificateRequest,
): Promise<CertificateFiles> {
  const { publicKey, privateKey } = await generateKeys("ec", { namedCurve: "P-256" });
  return { certificate: certifyKey(ca, request, publicKey), key: pemOf(privateKey) };
}

/** A certificate for an existing key, as PEM. */
export function certifyKey(ca: IssuingCa, request: CertificateRequest, publicKey: KeyObject): string {
  const period = ca.validity ?? validity(CERTIFICATE_DAYS);
  return signCertificate({ ...request, isCa: false, ...period, publicKey }, signerOf(ca));
}
