/** Nodes: taints, legacy annotations, pod CIDRs, status and tables. */
import { cases, long } from "../../src/cases.ts";

export default cases({}, (c) => {
  const n = c.kind({ apiVersion: "v1", kind: "Node" });
  const taints = [{ key: "a b", value: "c d", effect: "x" }, { key: "a" }, { key: "a", effect: "NoSchedule" }, { key: "a", value: "b", effect: "NoSchedule" }];
  const addresses = [{ type: "InternalIP", address: "192.0.2.1" }, { type: "InternalIP", address: "192.0.2.1" }];
  const source = { configMap: { namespace: "a", name: "a", kubeletConfigKey: "a" } };
  n.create("valid", { "spec.taints": [{ key: "a", effect: "NoExecute" }], "status.capacity": { cpu: "1", pods: "10" } });
  n.create("invalid taints", { "spec.taints": taints });
  n.each("metadata.annotations[scheduler.alpha.kubernetes.io/taints]", ["", "x", "{}", "null", "[1]", '[{"key":1}]', '[{"KEY":"a","effect":"NoSchedule"}]', "[null]", JSON.stringify(taints)]);
  n.each("metadata.annotations[scheduler.alpha.kubernetes.io/preferAvoidPods]", ["{", "[]", "{}", '{"preferAvoidPods":{}}', '{"preferAvoidPods":[{},{"podSignature":{"podController":{"controller":false}}}]}', '{"preferAvoidPods":[{"podSignature":{"podController":{"controller":true}}}]}']);
  n.each("spec.podCIDRs", [["10.0.0.0/24", "2001:DB8::/64"], ["10.0.0.1/24"], ["10.0.0.0/24", "10.0.1.0/24"], ["10.0.0.0/24", "x"], ["10.0.0.0/24", "2001:db8::/64", "10.0.1.0/24"]]);
  n.create("podCIDR wins", { "spec.podCIDR": "10.0.0.0/24", "spec.podCIDRs": ["10.0.1.0/24"] });
  n.create("removed fields", { "spec.configSource": source, "spec.externalID": "a", "status.config": { active: source } });
  n.create("invalid amounts", { "status.capacity": { cpu: "-1", pods: "0.5", "a.b/c": "0.5" } });
  n.each("status.nodeInfo.swap", [{}, { capacity: 0 }, { capacity: 1 }]);
  n.each("status.declaredFeatures", [["A", "B/c"], ["B", "B", "A", "a", `Z${long(253)}`]]);
  n.create("an address twice", { "status.addresses": addresses });
  n.update("an address twice blocks updates", { "spec.unschedulable": true }, { from: { "status.addresses": addresses } });

  const set = n.with({ "spec.podCIDR": "10.0.0.0/24", "spec.providerID": "a" });
  n.update("fields are set once", { "spec.podCIDR": "10.0.0.0/24", "spec.providerID": "a", "spec.configSource": source, "status.phase": "x" });
  set.update("fields change", { "spec.podCIDR": "10.0.1.0/24", "spec.providerID": "b", "spec.externalID": "a" });
  set.update("fields are cleared", { spec: {} });
  n.update("invalid taints", { "spec.taints": taints });
  n.update("", { "metadata.generateName": "A_" });
  n.status("valid", { "status.nodeInfo.swap.capacity": -1, "status.config.active": source, "spec.unschedulable": true, "metadata.labels.a": "b" }, { from: { "spec.externalID": "a" } });
  n.status("invalid", { "status.addresses": addresses, "status.allocatable.cpu": "-1", "status.declaredFeatures": ["a"], "metadata.annotations[scheduler.alpha.kubernetes.io/taints]": "x" });
  n.table("empty");
  n.table("full", { "spec.unschedulable": true, "metadata.labels": { "node-role.kubernetes.io/b": "", "kubernetes.io/role": "a" }, status: { conditions: [{ type: "Ready", status: "False" }], addresses: [addresses[0], { type: "ExternalIP", address: "192.0.2.2" }], nodeInfo: { kubeletVersion: "v1", osImage: "a", kernelVersion: "6", architecture: "arm64", containerRuntimeVersion: "b://1" } } });
  for (const selector of ["spec.unschedulable=false,metadata.name=subject", "metadata.namespace=", "spec.podCIDR="]) n.list(`fieldSelector=${selector}`);
});
