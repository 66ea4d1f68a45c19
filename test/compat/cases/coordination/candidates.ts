/** Coordinated leader election. */
import { cases } from "../../src/cases.ts";

export default cases({ alpha: true }, (c) => {
  const strategies = ["OldestEmulationVersion", "a.io/mine", "", "Newest", "a b/c/d"];
  const lease = c.kind({ apiVersion: "coordination.k8s.io/v1", kind: "Lease", spec: { preferredHolder: "a" } }).at("spec");
  lease.each("strategy", [undefined, ...strategies]);
  const spec = { leaseName: "l", binaryVersion: "1.37.0", emulationVersion: "1.36.0", strategy: "OldestEmulationVersion" };
  const candidate = c.kind({ apiVersion: "coordination.k8s.io/v1beta1", kind: "LeaseCandidate", spec });
  candidate.create("empty", { spec: {} });
  candidate.each("metadata.name", ["Host_1", "a b"]);
  candidate.each("spec.strategy", strategies);
  candidate.each("spec.binaryVersion", ["v1.37.0", "1.35.0", "1.36.0-rc.1", "1.36.0+a"]);
  candidate.each("spec.emulationVersion", [undefined, "1.36", "0.0.0"]);
  candidate.update("lease name is immutable", { "spec.leaseName": "m", "spec.binaryVersion": "1.38.0" });
  candidate.table("candidate");
  candidate.list("fieldSelector=spec.leaseName=l");
  c.kind({ apiVersion: "coordination.k8s.io/v1alpha2", kind: "LeaseCandidate", metadata: { name: "old" }, spec }).update("v1alpha2", { "spec.binaryVersion": "1.38.0" });
});
