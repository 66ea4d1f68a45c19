/** IPAddresses and ServiceCIDRs. */
import { cases } from "../../src/cases.ts";

export default cases({}, (c) => {
  const apiVersion = "networking.k8s.io/v1";
  const a = c.kind({ apiVersion, kind: "IPAddress", metadata: { name: "192.0.2.1" }, spec: { parentRef: { resource: "things", name: "a" } } });
  a.each("metadata.name", ["2001:db8::1", "2001:DB8::1", "192.0.02.1", "a"]);
  a.create("no suffix for a generated name", { "metadata.name": undefined, "metadata.generateName": "192.0.2.2" }, { only: ["spec"] });
  a.each("spec.parentRef", [undefined, {}, { group: "A", resource: "..", name: "/", namespace: "%" }]);
  a.update("", { "spec.parentRef.name": "b" });
  a.update("", { "spec.parentRef": undefined });
  a.update("", { "metadata.labels.a": "b" });
  a.table("namespaced parent", { "spec.parentRef.group": "a.b", "spec.parentRef.namespace": "c" });

  const r = c.kind({ apiVersion, kind: "ServiceCIDR", spec: { cidrs: ["192.0.2.0/24"] } });
  r.create("status is reset", { "status.conditions": [{ type: "Ready" }] });
  r.each("spec.cidrs", [[], ["x", "x", "x"], ["x", "y"], ["192.0.2.1/24", "10.0.0.0/8"], ["2001:DB8::/64"], ["2001:db8::/64", "192.0.2.0/24"]]);
  for (const cidrs of [[], ["10.0.0.0/8"], ["192.0.2.0/24", "2001:db8::/64"], ["2001:db8::/64", "192.0.2.0/24"], ["192.0.2.0/24", "10.0.0.0/8"]]) r.update("", { "spec.cidrs": cidrs });
  r.status("conditions", { "status.conditions": [{ type: "Ready", status: "x" }], "metadata.labels.a": "b", "spec.cidrs": [] });
  r.table("range");
});
