/** EndpointSlices. */
import { cases, long, times } from "../../src/cases.ts";

export default cases({}, (c) => {
  const s = c.kind({ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4", endpoints: [{ addresses: ["192.0.2.1"] }], ports: [{ port: 80 }] });
  const first = s.at("endpoints[0]");
  const v6 = s.with({ addressType: "IPv6" });
  const named = s.with({ addressType: "FQDN", "endpoints[0].addresses": ["a.b"] });
  const hints = (count: number) => times(count, (index) => ({ name: `n${index}` }));
  s.create("empty lists", { endpoints: [], ports: [] });
  s.each("addressType", ["", "x"]);
  first.each("addresses", [[], ["x", "192.0.02.1", "2001:db8::1", "127.0.0.1"]]);
  first.create("too many addresses", { addresses: times(101, (index) => `192.0.2.${index}`) });
  s.create("too many endpoints", { endpoints: times(1001, () => ({ addresses: ["x"] })) });
  s.create("too many ports", { ports: times(20_001, () => ({})) });
  v6.each("endpoints[0].addresses", [["2001:db8::1"], ["2001:DB8::1", "192.0.2.1", "::1"]]);
  named.each("endpoints[0].addresses", [["a.b."], ["", "a", "A.b", `${long(64)}.b`, "."]]);
  first.create("invalid names", { nodeName: "", hostname: "a.b" });
  first.create("topology is dropped", { deprecatedTopology: { "kubernetes.io/hostname": "a", "a b": "c d" }, zone: "a b" });
  first.each("hints", [{ forZones: hints(8), forNodes: hints(8) }, { forZones: hints(9), forNodes: [{ name: "A" }] }, { forZones: [{ name: "a b" }, { name: "a b" }], forNodes: hints(9) }, { forNodes: [{ name: "A" }, { name: "A" }] }]);
  s.each("ports", [[{ name: "a", port: 0, appProtocol: "a.b/c" }, {}], [{ name: "A", protocol: "", appProtocol: "" }, {}, {}]]);
  for (const changes of [{ "metadata.labels.a": "b" }, { "metadata.annotations.a": "b" }, { "ports[0].port": 81 }, { addressType: "IPv6" }, { "endpoints[0].addresses": ["x"] }, { "endpoints[0].deprecatedTopology[kubernetes.io/hostname]": "a" }]) s.update("", changes);
  s.update("empty lists stay", { endpoints: [], ports: [] }, { from: { endpoints: [], ports: [] } });
  named.update("no warning", { "ports[0].port": 81 });
  s.create("written by the controller", { "metadata.labels[endpointslice.kubernetes.io/managed-by]": "endpointslice-controller.k8s.io" });
  s.table("empty", { endpoints: [], ports: [] });
  s.table("many", { "endpoints[+]": { addresses: ["192.0.2.2", "192.0.2.3", "192.0.2.4"] }, ports: [{ port: 1 }, { name: "a" }, { name: "b", port: 2 }, { name: "c" }] });
  s.table("port without number and name", { ports: [{}] });
});
