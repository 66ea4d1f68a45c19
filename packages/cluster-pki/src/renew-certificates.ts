/**
 * Renews the certificates of a running member. A renewed certificate keeps its key, subject and SANs, so one
 * atomic write replaces it and a reload never finds a certificate beside the wrong key.
 */
import { X509Certificate } from "node:crypto";
import { dirname, join } from "node:path";
import { KUBELET_CLIENT } from "@quorate/auth/kubelet-client";
import { type Log, messageOf } from "@quorate/base";
import { writeFileAtomically } from "@quorate/host/write-file-atomically";
import { signingCertificate } from "./ca-bundle.ts";
import type { CertificateRequest } from "./certificate-request.ts";
import { RENEW_BEFORE_MS, readIfPresent } from "./certificate-store.ts";
import { type CaName, findCa } from "./pki-folder.ts";
import { sec1Key } from "./sec1-key.ts";

const USAGES = { serverAuth: "1.3.6.1.5.5.7.3.1", clientAuth: "1.3.6.1.5.5.7.3.2" } as const;

function certificatesOfMember(member: string): readonly (readonly [name: string, ca: CaName])[] {
  return [
    [`${member}-peer`, "peer-ca"],
    [`${member}-apiserver`, "ca"],
    ["admin", "ca"],
    [KUBELET_CLIENT.user, "ca"],
    ["front-proxy-client", "front-proxy-ca"],
  ];
}

function requestOf(certificate: X509Certificate): CertificateRequest {
  const { CN, O = [] } = certificate.toLegacyObject().subject;
  const names = certificate.subjectAltName?.split(", ") ?? [];
  return {
    commonName: String(CN),
    organizations: [O].flat(),
    hosts: names.flatMap((name) => /^(?:DNS|IP Address):(.*)$/.exec(name)?.[1] ?? []),
    usages: (["serverAuth", "clientAuth"] as const).filter((one) =>
      certificate.keyUsage?.includes(USAGES[one]),
    ),
  };
}

/** File names without extension. */
export interface Renewal {
  readonly renewed: readonly string[];
  /** They expire within 30 days, and their CA's key is not in the directory. */
  readonly expiring: readonly string[];
}

/** Reissues the member's certificates that expire within 30 days or that the signing CA has not issued. */
export async function renewCertificates(folder: string, member: string): Promise<Renewal> {
  const [renewed, expiring]: [string[], string[]] = [[], []];
  for (const [name, caName] of certificatesOfMember(member)) {
    const file = join(folder, `${name}.crt`);
    const pem = await readIfPresent(file);
    if (pem === undefined) continue;
    const certificate = new X509Certificate(pem);
    const isDue = Date.parse(certificate.validTo) - Date.now() <= RENEW_BEFORE_MS;
    const ca = await findCa(folder, caName);
    if (!ca) {
      if (isDue) expiring.push(name);
    } else if (isDue || !certificate.verify(signingCertificate(ca).publicKey)) {
      const { certifyKey } = await import("./ca.ts");
      await writeFileAtomically(file, certifyKey(ca, requestOf(certificate), certificate.publicKey), 0o644);
      renewed.push(name);
    }
  }
  await refreshKubeconfig(folder);
  return { renewed, expiring };
}

/** Puts the current CA bundle and certificate into the generated kubeconfig beside the directory. */
async function refreshKubeconfig(folder: string): Promise<void> {
  const file = join(dirname(folder), "kubeconfig");
  const paths = [file, ...["ca.crt", "admin.crt", "admin.key"].map((name) => join(folder, name))];
  const [before, bundle, certificate, key] = await Promise.all(paths.map(readIfPresent));
  const base64 = (text: string) => Buffer.from(text).toString("base64");
  if (!before || !bundle || !certificate || !key || !before.includes(base64(sec1Key(key)))) return;
  const after = before
    .replace(/(?<=certificate-authority-data: ).*/g, base64(bundle))
    .replace(/(?<=client-certificate-data: ).*/g, base64(certificate));
  if (after !== before) await writeFileAtomically(file, after, 0o600);
}

const CHECK_MS = 60_000;
const WARN_EVERY_MS = 24 * 3_600_000;

/** Checks every minute, for the life of the process. The listeners reload the files by themselves. */
export function keepCertificatesRenewed(folder: string, member: string, log: Log): void {
  let warnedAt = 0;
  const warn: Log = (...line) => {
    if (Date.now() - warnedAt < WARN_EVERY_MS) return;
    warnedAt = Date.now();
    log(...line);
  };
  const check = async (): Promise<void> => {
    try {
      const { renewed, expiring } = await renewCertificates(folder, member);
      if (renewed.length > 0) log("info", "certificates were renewed", { folder, renewed });
      if (expiring.length === 0) return;
      const fix = 'run "quorate certs" where the CA keys are, and copy the files';
      warn("warn", "certificates expire within 30 days", { folder, expiring, fix });
    } catch (error) {
      warn("warn", "certificates can't be renewed", { folder, why: messageOf(error) });
    }
  };
  setInterval(check, CHECK_MS).unref();
}
