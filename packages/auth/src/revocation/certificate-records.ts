/**
 * The cluster's records of issued and revoked client certificates: two ConfigMaps, each with one JSON array.
 *
 * Safety: a certificate is identified by its user and serial number, which the CA has signed. Its fingerprint
 * would not do, since anybody can turn an ECDSA signature into a second valid one.
 */
import { fieldOf, stringIn } from "@quorate/object";

/** Where the records are. */
export const CERTIFICATE_RECORDS = {
  namespace: "kube-system",
  issued: "quorate-issued-certificates",
  revoked: "quorate-revoked-certificates",
  key: "certificates.json",
  /**
   * Responds with `{ revision, storeCas }`: the resourceVersion of the revocations that the member enforces,
   * and by flag the CA bundles of its etcd and peer ports, which don't.
   */
  statusPath: "/quorate/revocations",
} as const;

/** One certificate. Times are RFC 3339; the serial number is in upper-case hex. */
export interface CertificateRecord {
  readonly user: string;
  readonly serial?: string;
  readonly groups?: readonly string[];
  readonly notBefore?: string;
  readonly notAfter?: string;
  /** Set in a revocation. One without `serial` covers all certificates of the user valid by then. */
  readonly revokedAt?: string;
  /** The serial numbers that a revocation without `serial` does not cover. */
  readonly except?: readonly string[];
}

/** What a revocation is matched against. */
export interface RevocableCertificate {
  readonly commonName: string;
  readonly serial?: string | undefined;
  readonly notBeforeMs: number;
}

/** The records in a ConfigMap; none if it is absent. Throws an Error that names the invalid field. */
export function readCertificateRecords(configMap: unknown): CertificateRecord[] {
  if (configMap === undefined) return [];
  const { key, revoked } = CERTIFICATE_RECORDS;
  const fail = (why: string): never => {
    throw new Error(`data[${key}]${why}`);
  };
  let records: unknown;
  try {
    records = JSON.parse(stringIn(fieldOf(configMap, "data"), key));
  } catch {
    // Reported below.
  }
  if (!Array.isArray(records)) return fail(" must be a JSON array");
  const isRevoked = stringIn(fieldOf(configMap, "metadata"), "name") === revoked;
  for (const [index, record] of records.entries()) {
    const { user, serial, revokedAt, groups = [], except = [] } = record ?? {};
    if (typeof user !== "string" || user === "") fail(`[${index}].user must be a name`);
    if ((serial !== undefined || !isRevoked) && !(typeof serial === "string" && /^[\dA-F]+$/.test(serial)))
      fail(`[${index}].serial must be upper-case hex`);
    if (isRevoked && Number.isNaN(Date.parse(revokedAt))) fail(`[${index}].revokedAt must be a time`);
    if (![groups, except].every(Array.isArray)) fail(`[${index}]: groups and except must be arrays`);
  }
  return records;
}

/** Whether a revocation applies to a certificate. */
export function revokes(revocation: CertificateRecord, certificate: RevocableCertificate): boolean {
  const { user, serial, revokedAt = "", except } = revocation;
  if (user !== certificate.commonName) return false;
  if (serial !== undefined) return serial === certificate.serial;
  return certificate.notBeforeMs <= Date.parse(revokedAt) && !except?.includes(certificate.serial ?? "");
}
