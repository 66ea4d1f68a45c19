/** Leases, with the default gates. */
import { cases } from "../../src/cases.ts";

export default cases({}, (c) => {
  const lease = c.kind({ apiVersion: "coordination.k8s.io/v1", kind: "Lease", spec: { holderIdentity: "a" } }).at("spec");
  lease.each("leaseDurationSeconds", [1, 0, -1]);
  lease.each("leaseTransitions", [0, -1]);
  lease.create("coordinated leader election is off", { strategy: "x", preferredHolder: "b" });
  lease.update("renewed", { renewTime: "2020-01-01T00:00:00.000001Z", strategy: "x" });
  lease.update("invalid", { leaseDurationSeconds: 0 });
  lease.table("lease");
});
