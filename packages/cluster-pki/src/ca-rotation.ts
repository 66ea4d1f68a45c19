/**
 * One member's part of a CA rotation. `ca-rotation.json` holds the new CAs and the last phase that was begun;
 * every step brings the files to that phase, so it can be repeated after a crash.
 *
 *   phase    ca.crt      ca.key and certificates
 *   start    old, new    old
 *   switch   old, new    new
 *   finish   new         new
 */
import { X509Certificate } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { CodedError } from "@quorate/base";
import { writeFileAtomically } from "@quorate/host/write-file-atomically";
import type { CertificateFiles } from "./certificate-request.ts";
import { readIfPresent } from "./certificate-store.ts";
import { CA_NAMES, type CaName, getCa } from "./pki-folder.ts";
import { renewCertificates } from "./renew-certificates.ts";

/** In their order. */
export const ROTATION_PHASES = ["start", "switch", "finish"] as const;

/** A phase of a CA rotation. */
export type RotationPhase = (typeof ROTATION_PHASES)[number];

/** A rotation in progress. */
export interface CaRotation {
  readonly phase: RotationPhase;
  /** The new CAs. */
  readonly cas: Partial<Record<CaName, CertificateFiles>>;
}

const FILE = "ca-rotation.json";

/** The rotation in progress in a `pki` directory. */
export async function findRotation(folder: string): Promise<CaRotation | undefined> {
  const text = await readIfPresent(join(folder, FILE));
  return text === undefined ? undefined : (JSON.parse(text) as CaRotation);
}

/** New CAs. Their names differ from the old ones', since some clients look a CA up by name alone. */
export async function issueNewCas(): Promise<CaRotation["cas"]> {
  const { issueCa } = await import("./ca.ts");
  const cas: CaRotation["cas"] = {};
  for (const name of CA_NAMES) cas[name] = await issueCa(`quorate-${name}@${Math.floor(Date.now() / 1000)}`);
  return cas;
}

/** Whether both have the same new CAs; every member has the peer CA. */
export function isSameRotation(a: CaRotation, b: CaRotation): boolean {
  return a.cas["peer-ca"]?.certificate === b.cas["peer-ca"]?.certificate;
}

/** Of two phases, the later one. */
export function laterPhase(a: RotationPhase, b: RotationPhase): RotationPhase {
  return ROTATION_PHASES.indexOf(a) > ROTATION_PHASES.indexOf(b) ? a : b;
}

/** Brings the files to the wanted phase; never back. Throws ROTATION_CONFLICT during another rotation. */
export async function applyRotation(folder: string, member: string, wanted: CaRotation): Promise<void> {
  const found = await findRotation(folder);
  if (found && !isSameRotation(found, wanted)) {
    throw new CodedError("ROTATION_CONFLICT", `${join(folder, FILE)} belongs to another rotation`);
  }
  const phase = laterPhase(found?.phase ?? "start", wanted.phase);
  const cas = { ...found?.cas, ...wanted.cas };
  await writeFileAtomically(join(folder, FILE), JSON.stringify({ phase, cas }), 0o600);
  for (const name of CA_NAMES) {
    const next = cas[name];
    if (!next) continue;
    const [certFile, keyFile] = [join(folder, `${name}.crt`), join(folder, `${name}.key`)];
    const current = await getCa(folder, name);
    const pem = new X509Certificate(next.certificate).toString();
    const both = current.certificate.includes(pem) ? current.certificate : current.certificate + pem;
    const bundle = phase === "finish" ? pem : both;
    if (bundle !== current.certificate) await writeFileAtomically(certFile, bundle, 0o644);
    if (phase !== "start" && current.key !== next.key) await writeFileAtomically(keyFile, next.key, 0o600);
  }
  await renewCertificates(folder, member);
}

/** Forgets a rotation that every member has finished. */
export function endRotation(folder: string): Promise<void> {
  return rm(join(folder, FILE), { force: true });
}
