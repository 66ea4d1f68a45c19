/** The plugins that guard signers. */
import { cases } from "../../src/cases.ts";
import { CERTIFICATES, CSRS, pem } from "../certificates/material.ts";

/** A CSR with the organizations `a` and `system:masters`. */
const MASTERS = "MIGwMGQCAQAwMTEKMAgGA1UECgwBYTEXMBUGA1UECgwOc3lzdGVtOm1hc3RlcnMxCjAIBgNVBAMMAWEwKjAFBgMrZXADIQDu8v4S9FqSytumTqxX862HsSFVHDUUZwrgZ3tD+RTkEKAAMAUGAytlcANBAJCOXm/2D0BKQaxxcWHN0XKC7D9+O6foq3N01EIh3GN18mNNnanuxFtz9i65gWAu9zfb0RUa6qRM1i0V0oonigo=";
const apiVersion = "certificates.k8s.io/v1";
const request = (der: string) => btoa(pem(der, "CERTIFICATE REQUEST"));

export default cases({}, (c) => {
  const rbac = { apiVersion: "rbac.authorization.k8s.io/v1", metadata: { name: "signers" } };
  const rule = (resources: string[], verbs: string[], resourceNames?: string[]) => ({ apiGroups: ["certificates.k8s.io"], resources, verbs, resourceNames });
  c.given({ ...rbac, kind: "ClusterRole", rules: [rule(["*"], ["get", "create", "update"]), rule(["signers"], ["approve", "sign", "attest"], ["example.com/a", "example.org/*"])] });
  c.given({ ...rbac, kind: "ClusterRoleBinding", roleRef: { kind: "ClusterRole", name: "signers" }, subjects: [{ kind: "User", name: "jane" }] });
  const csr = c.kind({ apiVersion, kind: "CertificateSigningRequest", spec: { request: request(CSRS.ed25519), signerName: "kubernetes.io/kube-apiserver-client", usages: ["client auth"] } }).using({ without: ["extra"] });
  csr.create("client certificate");
  csr.create("client certificate for system:masters", { "spec.request": request(MASTERS) });
  csr.create("system:masters with another signer", { "spec.request": request(MASTERS), "spec.signerName": "example.com/a" });
  const as = "jane";
  for (const signer of ["example.com/a", "example.com/b", "example.org/b"]) c.section(signer, () => {
    const own = csr.with({ "spec.signerName": signer });
    own.update("approve", { "status.conditions": [{ type: "Approved", status: "True" }], "spec.signerName": "example.com/a" }, { sub: "approval", as });
    own.status("sign", { "status.certificate": btoa(pem(CERTIFICATES.leaf)) }, { as });
    own.status("fail", { "status.conditions": [{ type: "Failed", status: "True" }] }, { as });
    own.status("unchanged status", { "status.conditions": [], "status.certificate": "" }, { as });
    const bundle = c.kind({ apiVersion, kind: "ClusterTrustBundle", metadata: { name: `${signer.replace("/", ":")}:x` }, spec: { signerName: signer, trustBundle: pem(CERTIFICATES.ca) } });
    bundle.create("attest", {}, { as });
    bundle.update("bundle labels", { "metadata.labels": { a: "b" } }, { as });
    bundle.update("bundle finalizers", { "metadata.finalizers": ["a.b/c"] }, { as });
  });
  c.kind({ apiVersion, kind: "ClusterTrustBundle", spec: { trustBundle: pem(CERTIFICATES.ca) } }).create("bundle without a signer", {}, { as });
});
