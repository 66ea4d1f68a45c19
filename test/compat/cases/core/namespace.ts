/** Namespaces, with their status and finalize subresources. */
import { cases } from "../../src/cases.ts";

export default cases({}, (c) => {
  const n = c.kind({ apiVersion: "v1", kind: "Namespace", metadata: { name: "core-subject" } });
  n.create("", { "metadata.name": "a.b" });
  n.create("", { "metadata.labels[kubernetes.io/metadata.name]": "other", "status.phase": "Terminating" });
  n.each("spec.finalizers", [["a.b/c"], ["kubernetes", "orphan"], ["cleanup", "a b"]]);
  n.update("spec and status are kept", { "spec.finalizers": [], "status.phase": "Terminating", "metadata.labels": undefined });
  n.status("", { "status.phase": "Terminating" });
  n.status("", { "status.conditions": [{ type: "a", status: "b" }], "spec.finalizers": [] });
  n.update("finalize", { "spec.finalizers": ["a.b/c"], "status.phase": "Terminating" }, { sub: "finalize" });
  n.update("finalize with invalid names", { "spec.finalizers": ["cleanup", "a b"] }, { sub: "finalize" });
  n.table("active");
  for (const selector of ["status.phase=Active,metadata.name=core-subject", "metadata.namespace=", "name=core-subject"]) n.list(`fieldSelector=${selector}`);
  n.delete("another uid", { preconditions: { uid: "00000000-a" } });
  const ending = n.with({ "metadata.name": "core-ending" }).live();
  ending.delete("begins", { propagationPolicy: "Orphan" });
  ending.delete("waits for its finalizer");
  ending.status("terminating stays", { "status.phase": "Active" });
  ending.status("terminating gets a condition", { "status.conditions": [{ type: "a", status: "b" }] });
  c.request("spec.host selects pods", "GET /api/v1/namespaces/{ns}/pods?fieldSelector=spec.host%3Da");
  for (const path of ["certificates.k8s.io/v1/certificatesigningrequests", "certificates.k8s.io/v1/clustertrustbundles", "certificates.k8s.io/v1/podcertificaterequests", "resource.k8s.io/v1/resourceslices", "storage.k8s.io/v1/csinodes"]) {
    c.request(`${path} by namespace`, `GET /apis/${path}?fieldSelector=metadata.namespace%3Da`);
  }
});
