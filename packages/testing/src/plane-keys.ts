/** The certificates and keys of a test control plane. Its forks share them, so credentials stay valid. */
import { generateKeyPairSync } from "node:crypto";
import { STANDARD_REQUEST_HEADERS } from "@quorate/auth";
import { KUBELET_CLIENT } from "@quorate/auth/kubelet-client";
import { issueCa, issueCertificate } from "@quorate/cluster-pki/ca";
import type { CertificateFiles } from "@quorate/cluster-pki/certificate-request";
import type { ServeApiOptions } from "@quorate/server/serve-api";
import type { ClientIdentity } from "./plane.ts";

/** Immutable. */
export interface PlaneKeys {
  readonly authority: CertificateFiles;
  readonly admin: CertificateFiles;
  /** By name. */
  readonly users: readonly (readonly [string, CertificateFiles])[];
  readonly settings: Pick<ServeApiOptions, "tls" | "access" | "rootCertificate" | "serviceAccounts">;
}

/** The common name of its client certificate for aggregated API servers. */
const FRONT_PROXY = "front-proxy-client";
/** Of service account tokens. */
export const ISSUER = "https://kubernetes.default.svc.cluster.local";
const MASTERS = ["system:masters"];
/** Tests set the date that the API server sees, while TLS goes by the real one. */
const ALWAYS = { notBefore: new Date(0), notAfter: new Date("9999-12-31T23:59:59Z") };

/** A client's certificate. */
export function issueClient(
  by: CertificateFiles,
  { user, groups }: ClientIdentity,
): Promise<CertificateFiles> {
  return issueCertificate(by, { commonName: user, organizations: groups, hosts: [], usages: ["clientAuth"] });
}

/** A server's certificate, for loopback and `hosts`. */
export function issueServer(
  by: CertificateFiles,
  commonName: string,
  hosts: readonly string[],
): Promise<CertificateFiles> {
  const all = new Set([...hosts, "127.0.0.1", "localhost"]);
  return issueCertificate(by, { commonName, hosts: [...all], usages: ["serverAuth"] });
}

/** Issues new keys, with a serving certificate for `hosts`. */
export async function issuePlaneKeys(
  hosts: readonly string[],
  identities: readonly ClientIdentity[],
): Promise<PlaneKeys> {
  const [authority, proxyCa] = await Promise.all([
    issueCa("quorate-ca", ALWAYS),
    issueCa("quorate-front-proxy-ca", ALWAYS),
  ]);
  const [serving, admin, proxy, kubelet, users] = await Promise.all([
    issueServer(authority, "kube-apiserver", hosts),
    issueClient(authority, { user: "quorate-admin", groups: MASTERS }),
    issueClient(proxyCa, { user: FRONT_PROXY }),
    issueClient(authority, { user: KUBELET_CLIENT.user, groups: [KUBELET_CLIENT.group] }),
    Promise.all(identities.map(async (one) => [one.user, await issueClient(authority, one)] as const)),
  ]);
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const signingKey = privateKey.export({ type: "pkcs8", format: "pem" }) as string;
  const requestHeader = { caFile: "", allowedNames: [FRONT_PROXY], ...STANDARD_REQUEST_HEADERS };
  const settings = {
    tls: {
      cert: serving.certificate,
      key: serving.key,
      clientCa: authority.certificate,
      kubelet: { cert: kubelet.certificate, key: kubelet.key, ca: authority.certificate },
      proxyCa: proxyCa.certificate,
      proxyClient: { cert: proxy.certificate, key: proxy.key },
    },
    access: { authentication: { requestHeader } },
    rootCertificate: authority.certificate,
    serviceAccounts: { signingKey, otherKeys: [], issuer: ISSUER },
  };
  return { authority, admin, users, settings };
}
