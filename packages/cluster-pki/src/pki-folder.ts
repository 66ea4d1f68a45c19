/** The `pki` directory that Quorate generates for a member, and the part of it that all members share. */
import { basename, dirname, join } from "node:path";
import { CodedError } from "@quorate/base";
import { writeFileAtomically } from "@quorate/host/write-file-atomically";
import { signingCertificate } from "./ca-bundle.ts";
import type { CertificateFiles } from "./certificate-request.ts";
import { readIfPresent } from "./certificate-store.ts";

/** The file names of the CAs, without extension. */
export const CA_NAMES = ["ca", "peer-ca", "front-proxy-ca"] as const;

/** One of a cluster's CAs. */
export type CaName = (typeof CA_NAMES)[number];

/** Marks CA keys as the cluster's, as opposed to keys that a member generated for itself alone. */
export const SHARED_MARK = "shared-cas";

/** The directory of a member's certificate, if the file is named as Quorate names it. */
export function findPkiFolder(member: string, certFile: string | undefined): string | undefined {
  const names = [`${member}-peer.crt`, `${member}-apiserver.crt`];
  return certFile !== undefined && names.includes(basename(certFile)) ? dirname(certFile) : undefined;
}

/** Writes `SHARED_MARK`. */
export function markCasShared(folder: string): Promise<void> {
  return writeFileAtomically(join(folder, SHARED_MARK), "The other members have the same CAs.\n", 0o644);
}

/** A CA's bundle and key; undefined if either is missing, or if Quorate did not generate that CA. */
export async function findCa(folder: string, name: CaName): Promise<CertificateFiles | undefined> {
  const certificate = await readIfPresent(join(folder, `${name}.crt`));
  const key = await readIfPresent(join(folder, `${name}.key`));
  if (!certificate || !key) return undefined;
  const ca = { certificate, key };
  return signingCertificate(ca).subject.startsWith("CN=quorate-") ? ca : undefined;
}

/** Like `findCa`, but throws NO_AUTHORITY with the fix. */
export async function getCa(folder: string, name: CaName): Promise<CertificateFiles> {
  const ca = await findCa(folder, name);
  if (ca) return ca;
  const fix = 'run "quorate certs --with-ca-keys" for all members and copy their folders again';
  throw new CodedError("NO_AUTHORITY", `the member has no CA key ${join(folder, `${name}.key`)}: ${fix}`);
}

/** The CAs that a member holds: an arbiter only needs to renew its peer certificate. */
export function casOf(isArbiter: boolean): readonly CaName[] {
  return isArbiter ? ["peer-ca"] : CA_NAMES;
}

/** What a joining member gets; it issues its own certificates from that. */
export interface SharedKeys {
  readonly cas: Partial<Record<CaName, CertificateFiles>>;
  readonly serviceAccountKey?: string;
}

/** Throws NO_AUTHORITY if a CA key is missing. */
export async function readSharedKeys(folder: string, isArbiter: boolean): Promise<SharedKeys> {
  const cas: SharedKeys["cas"] = {};
  for (const name of casOf(isArbiter)) cas[name] = await getCa(folder, name);
  if (isArbiter) return { cas };
  return { cas, serviceAccountKey: await readIfPresent(join(folder, "service-account.key")) };
}

/** Durable when it resolves; can be repeated. */
export async function writeSharedKeys(folder: string, keys: SharedKeys): Promise<void> {
  await markCasShared(folder);
  for (const name of CA_NAMES) {
    const ca = keys.cas[name];
    if (!ca) continue;
    await writeFileAtomically(join(folder, `${name}.key`), ca.key, 0o600);
    await writeFileAtomically(join(folder, `${name}.crt`), ca.certificate, 0o644);
  }
  if (keys.serviceAccountKey === undefined) return;
  await writeFileAtomically(join(folder, "service-account.key"), keys.serviceAccountKey, 0o600);
}
