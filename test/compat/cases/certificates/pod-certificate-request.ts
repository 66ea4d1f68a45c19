/** PodCertificateRequests. */
import { cases, long } from "../../src/cases.ts";
import { CERTIFICATES, CSRS, forged, pem } from "./material.ts";

const TIME = "2020-01-01T00:00:00Z";
const outcome = (type: string, status = "True") => ({ type, status, reason: "R", lastTransitionTime: TIME });
const { other, leaf, names } = CERTIFICATES;

export default cases({}, (c) => {
  const x = c.kind({ apiVersion: "certificates.k8s.io/v1", kind: "PodCertificateRequest", spec: { signerName: "example.com/a", podName: "p", podUID: "1", serviceAccountName: "s", serviceAccountUID: "2", nodeName: "n", nodeUID: "3", stubPKCS10Request: CSRS.ed25519 } });
  const spec = x.at("spec");
  x.create("valid", { "status.conditions": [outcome("Denied")] });
  x.create("empty spec", { spec: {} });
  spec.create("bad identities", { podName: "P", serviceAccountName: "S", nodeName: "N", podUID: long(129), serviceAccountUID: long(129), nodeUID: long(129) });
  spec.each("maxExpirationSeconds", [3599, 7_862_400, 7_862_401]);
  spec.create("lifetime of a Kubernetes signer", { signerName: "a.kubernetes.io/b", maxExpirationSeconds: 86_401 });
  spec.each("unverifiedUserAnnotations", [{ "A.b/c": "d" }, { a: "b" }, { "": "b" }, { "a b/": "c" }, { "a.b/c": long(256 * 1024) }]);
  for (const [title, der] of Object.entries({ ...CSRS, forged: forged(CSRS.ed25519), broken: "AAAA", large: long(14_000) })) spec.create(`stub: ${title}`, { stubPKCS10Request: der });
  spec.update("spec changed", { podName: "q" });
  x.update("status is kept", { "status.conditions": [outcome("Denied")], "metadata.labels": { a: "b" } });

  const status = x.at("status");
  status.status("nothing", { "/metadata.labels": { a: "b" } });
  status.status("no outcome", { notBefore: TIME });
  for (const conditions of [[outcome("Denied")], [outcome("Failed")], [outcome("Other")], [outcome("Denied", "False"), outcome("Failed")]]) status.status("", { conditions });
  status.status("denied with a certificate", { conditions: [outcome("Denied")], certificateChain: pem(leaf) });
  status.status("after the outcome", { conditions: [outcome("Failed")] }, { fromStatus: { "status.conditions": [outcome("Denied")] } });
  const issued = { conditions: [outcome("Issued")] };
  for (const [title, chain] of Object.entries({ none: "", large: long(102_401), key: pem(leaf, "KEY"), broken: pem("AAAA"), names: pem(names), "other key": pem(other), "no times": pem(leaf) })) status.status(`chain: ${title}`, { ...issued, certificateChain: chain });
  status.status("other times", { ...issued, certificateChain: pem(leaf), notBefore: TIME, notAfter: TIME, beginRefreshAt: TIME });
  x.table("denied", {}, { fromStatus: { "status.conditions": [outcome("Denied")] } });
  for (const selector of ["spec.podName=p", "spec.nodeName=m", "spec.signerName=example.com/a", "metadata.namespace=a"]) x.list(`fieldSelector=${selector}`);

  const rbac = "rbac.authorization.k8s.io/v1";
  const writeStatus = { apiGroups: ["certificates.k8s.io"], resources: ["podcertificaterequests", "podcertificaterequests/status"], verbs: ["get", "update"] };
  for (const [user, signer] of [["writer", "example.com/b"], ["signer", "example.com/a"], ["domain-signer", "example.com/*"]] as const) {
    const metadata = { name: `pod-certificate-${user}` };
    c.given({ apiVersion: rbac, kind: "ClusterRole", metadata, rules: [writeStatus, { apiGroups: ["certificates.k8s.io"], resources: ["signers"], resourceNames: [signer], verbs: ["sign"] }] });
    c.given({ apiVersion: rbac, kind: "ClusterRoleBinding", metadata, roleRef: { kind: "ClusterRole", name: metadata.name }, subjects: [{ kind: "User", name: user }] });
    status.status(`denied by ${user}`, { conditions: [outcome("Denied")] }, { as: user });
  }
  status.status("unchanged by a writer", {}, { as: "writer" });
});
