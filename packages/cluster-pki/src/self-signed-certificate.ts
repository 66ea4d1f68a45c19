/** A self-signed certificate, for --auto-tls. */
import { generateKeyPair } from "node:crypto";
import { promisify } from "node:util";
import { signCertificate } from "@quorate/pki/sign";
import type { CertificateFiles } from "./certificate-request.ts";

const HOUR_MS = 3_600_000;

/** A key pair for the hosts (names or addresses), as PEM; clients can use the certificate as their CA. */
export async function issueSelfSigned(hosts: readonly string[], until: Date): Promise<CertificateFiles> {
  const { publicKey, privateKey } = await promisify(generateKeyPair)("ec", { namedCurve: "P-521" });
  const certificate = signCertificate(
    {
      organizations: ["quorate"],
      hosts: [...new Set(hosts)],
      usages: ["serverAuth", "clientAuth"],
      isCa: true,
      notBefore: new Date(Date.now() - HOUR_MS),
      notAfter: until,
      publicKey,
    },
    { key: privateKey },
  );
  return { certificate, key: privateKey.export({ type: "pkcs8", format: "pem" }) as string };
}
