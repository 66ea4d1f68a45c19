/** The identity in the certificate that Quorate generates for members to present to kubelets. */
import { X509Certificate } from "node:crypto";
import { SUPERUSER_GROUP } from "./user-info.ts";

/** Its user and its only group, which is bound to the ClusterRole `system:kubelet-api-admin`. */
export const KUBELET_CLIENT = {
  user: "kube-apiserver-kubelet-client",
  group: "quorate:kubelet-clients",
} as const;

const GENERATED_CA = "quorate-ca";

function isLegacy(commonName: unknown, organizations: readonly unknown[], issuerName: unknown): boolean {
  const isGenerated = commonName === KUBELET_CLIENT.user && issuerName === GENERATED_CA;
  return isGenerated && organizations.includes(SUPERUSER_GROUP);
}

/**
 * The groups of a client certificate: its organizations.
 *
 * Safety: data directories of earlier versions hold this certificate with `system:masters`, and a member
 * without the CA key can't replace it. `nodes/proxy` can be pointed at the API server itself, so here that
 * certificate counts as the least-privilege one.
 */
export function groupsOfCertificate(
  commonName: string,
  organizations: string[],
  issuerName: unknown,
): string[] {
  return isLegacy(commonName, organizations, issuerName) ? [KUBELET_CLIENT.group] : organizations;
}

/** Whether a certificate is the generated one, its predecessor in `system:masters`, or the operator's own. */
export function kubeletClientKind(pem: string): "generated" | "legacy" | "other" {
  const { subject, issuer } = new X509Certificate(pem).toLegacyObject();
  const organizations = [subject?.O ?? []].flat();
  if (organizations.includes(KUBELET_CLIENT.group)) return "generated";
  return isLegacy(subject?.CN, organizations, issuer?.CN) ? "legacy" : "other";
}
