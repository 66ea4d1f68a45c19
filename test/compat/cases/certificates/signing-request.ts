/** CertificateSigningRequests and ClusterTrustBundles. */
import { cases, long } from "../../src/cases.ts";
import { CERTIFICATES, CSRS, forged, pem } from "./material.ts";

const apiVersion = "certificates.k8s.io/v1";
const request = (der: string) => btoa(pem(der, "CERTIFICATE REQUEST"));
const condition = (type: string, status = "True") => ({ type, status });
const { ca, other, leaf } = CERTIFICATES;

export default cases({}, (c) => {
  const x = c.kind({ apiVersion, kind: "CertificateSigningRequest", spec: { request: request(CSRS.ed25519), signerName: "example.com/a", usages: ["client auth"] } }).using({ without: ["extra"] });
  const spec = x.at("spec");
  x.create("requester is set", { "spec.username": "x", "spec.uid": "y", "spec.groups": ["z"], "metadata.name": "A:b", "status.conditions": [condition("Approved")] });
  x.create("empty spec", { spec: {} });
  spec.each("request", [btoa("x"), btoa(pem(ca)), request(forged(CSRS.ed25519)), request(CSRS.p256)]);
  spec.each("usages", [["any", "any"], ["other"]]);
  spec.each("signerName", ["kubernetes.io/legacy-unknown", "a", "a/b", "a.b/c/d", "A.b/C", "a.b/", `${long(254)}/a`, `a.b/${long(600)}`]);
  spec.each("expirationSeconds", [599, 600]);
  x.update("only metadata changes", { "spec.usages": ["any"], "status.conditions": [condition("Approved")], "metadata.labels": { a: "b" } });
  const conditions = [[condition("Approved")], [condition("Failed"), condition("Other", "Unknown")], [condition("Approved"), condition("Denied")], [condition("Denied"), condition("Approved")], [condition("Denied", "False"), condition("", ""), condition("A", "Maybe"), condition("A")]];
  for (const list of conditions) for (const sub of ["status", "approval"]) x.update("", { "status.conditions": list }, { sub });
  x.update("certificate through approval", { "status.certificate": btoa(pem(leaf)) }, { sub: "approval" });
  for (const [title, text] of Object.entries({ valid: `text\n${pem(leaf)}${pem(ca)}`, text: "x", key: pem(leaf, "KEY"), headers: pem(leaf, "CERTIFICATE", "A: b\n\n"), empty: pem(""), broken: pem("AAAA") })) x.status(`certificate: ${title}`, { "status.certificate": btoa(text) });
  x.list("fieldSelector=spec.signerName=example.com/a");
  x.list("fieldSelector=metadata.namespace=");

  const live = x.live();
  live.update("approved", { "status.conditions": [{ ...condition("Approved"), lastTransitionTime: "2020-01-01T00:00:00Z" }] }, { sub: "approval" });
  live.update("transition time stays", { "status.conditions": [{ ...condition("Approved"), reason: "R" }] }, { sub: "approval" });
  live.status("approval is kept", { "status.conditions": [{ ...condition("Approved"), message: "M" }] });
  for (const sub of ["status", "approval"]) live.update("approval removed", { "status.conditions": undefined }, { sub });
  live.status("issued", { "status.certificate": btoa(pem(leaf)) });
  live.status("issued again", { "status.certificate": btoa(pem(ca)) });
  live.status("certificate removed", { "status.certificate": undefined });
  live.table("issued");

  const bundle = c.kind({ apiVersion, kind: "ClusterTrustBundle", spec: { trustBundle: pem(ca) } });
  for (const [title, text] of Object.entries({ two: pem(ca) + pem(other), none: "", twice: pem(ca) + pem(other) + pem(ca), bad: pem(leaf) + pem(ca, "KEY") + pem(ca, "CERTIFICATE", "A: b\n\n") + pem("AAAA"), large: long(1024 * 1024 + 1) })) bundle.create(`bundle: ${title}`, { "spec.trustBundle": text });
  bundle.create("colon without a signer", { "metadata.name": "a:b" });
  for (const name of ["example.com:a:b", "b", "example.com:a:B"]) bundle.create(`signed bundle ${name}`, { "metadata.name": name, "spec.signerName": "example.com/a" });
  bundle.update("other anchors", { "spec.trustBundle": pem(other) });
  bundle.update("signer added", { "spec.signerName": "a" });
  bundle.table("bundle");
  bundle.list("fieldSelector=spec.signerName=");
});
