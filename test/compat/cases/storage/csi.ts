/** CSIDrivers, CSINodes and CSIStorageCapacities. */
import { cases, long } from "../../src/cases.ts";

export default cases({}, (c) => {
  const apiVersion = "storage.k8s.io/v1";
  const d = c.kind({ apiVersion, kind: "CSIDriver", spec: {} }).at("spec");
  d.create("defaults");
  d.create("", { "/metadata.generation": 3 });
  d.create("invalid values", { fsGroupPolicy: "", volumeLifecycleModes: ["x"], nodeAllocatableUpdatePeriodSeconds: 9, serviceAccountTokenInSecrets: false });
  d.each("tokenRequests", [[{ audience: "a" }, { audience: "", expirationSeconds: 600 }], [{ audience: "a", expirationSeconds: 599 }, { audience: "a", expirationSeconds: 1 }, { audience: "b", expirationSeconds: 2 ** 32 + 1 }]]);
  d.create("tokens in secrets", { tokenRequests: [{ audience: "a" }], serviceAccountTokenInSecrets: true, nodeAllocatableUpdatePeriodSeconds: 10 });
  d.update("mutable fields", { podInfoOnMount: true, storageCapacity: true, fsGroupPolicy: "File", tokenRequests: [{ audience: "a" }] });
  d.update("the same token requests", { "/metadata.labels.a": "b" }, { from: { tokenRequests: [{ audience: "a" }] } });
  d.update("immutable fields", { attachRequired: false, volumeLifecycleModes: ["Ephemeral"] });
  d.table("defaults");
  d.table("tokens", { tokenRequests: [{ audience: "a" }, { audience: "b" }], attachRequired: false, volumeLifecycleModes: ["Persistent", "Ephemeral"] });

  const n = c.kind({ apiVersion, kind: "CSINode", spec: { drivers: [{ name: "a", nodeID: "a", topologyKeys: ["a"] }] } });
  n.each("spec.drivers", [[], [{ name: "A", nodeID: "a", topologyKeys: [], allocatable: {} }]]);
  n.create("invalid drivers", { "spec.drivers": [{}, { name: "a_", nodeID: long(257), allocatable: { count: -1 } }, { name: "a_", nodeID: "a", topologyKeys: ["", "a", "a", "a b"] }] });
  const driver = n.at("spec.drivers[0]");
  for (const changes of [{ nodeID: "b" }, { topologyKeys: undefined }, { "allocatable.count": 1 }, { name: "b", nodeID: "b" }]) driver.update("", changes);
  n.table("one driver");

  const s = c.kind({ apiVersion, kind: "CSIStorageCapacity", storageClassName: "a", nodeTopology: { matchLabels: { a: "b" } } });
  s.create("invalid values", { storageClassName: "", capacity: "-1", nodeTopology: { matchExpressions: [{ key: "a", operator: "In", values: ["a b"] }] } });
  s.create("", { maximumVolumeSize: "-1", nodeTopology: undefined });
  s.create("deprecated labels", { nodeTopology: { matchLabels: { "beta.kubernetes.io/os": "a" }, matchExpressions: [{ key: "beta.kubernetes.io/arch", operator: "Exists" }] } });
  s.update("", { capacity: "1Gi" });
  s.update("", { storageClassName: "b", nodeTopology: undefined });
  s.table("capacity");
});
