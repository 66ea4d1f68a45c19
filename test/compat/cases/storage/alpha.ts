/** Storage fields behind alpha gates. */
import { cases, long, times } from "../../src/cases.ts";

export default cases({ alpha: true }, (c) => {
  const affinity = (key: string) => ({ required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: "Exists" }] }] } });
  const volume = c.kind({ apiVersion: "v1", kind: "PersistentVolume", spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], hostPath: { path: "/a" }, nodeAffinity: affinity("a") } });
  volume.update("affinity changes", { "spec.nodeAffinity": affinity("b") });
  const claim = c.kind({ apiVersion: "v1", kind: "PersistentVolumeClaim", spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } });
  const source = { kind: "PersistentVolumeClaim", name: "a" };
  claim.each("spec.dataSourceRef", [{ ...source, namespace: "a" }, { ...source, namespace: "A" }]);
  claim.create("both sources with a namespace", { "spec.dataSource": source, "spec.dataSourceRef": { ...source, namespace: "a" } });
  claim.status("health", { "status.healthStatus.healthConditions": [{ status: "Degraded", reason: "A" }] });
  claim.status("invalid health", { "status.healthStatus.healthConditions": [{ status: "Degraded", reason: "a b" }, { status: "x" }] });

  const node = c.kind({ apiVersion: "storage.k8s.io/v1", kind: "CSINode", spec: { drivers: [{ name: "a", nodeID: "a" }] } });
  const condition = { status: "StorageDegraded", reason: "A", accessMode: "ReadWriteOnce", volumeMode: "Block" };
  node.status("backend health", { "status.storageHealth": [{ name: "a", healthConditions: [condition] }], "metadata.labels.a": "b" });
  node.status("invalid backend health", { "status.storageHealth": [{ name: "" }, { name: "a_", healthConditions: [{}, { status: "x", reason: `${long(256)} `, message: long(1025), accessMode: "", volumeMode: "x" }] }, { name: "a_", healthConditions: times(17, () => condition) }] });
});
