/** Endpoints. */
import { cases, times } from "../../src/cases.ts";

export default cases({}, (c) => {
  const e = c.kind({ apiVersion: "v1", kind: "Endpoints", subsets: [{ addresses: [{ ip: "192.0.2.1" }], ports: [{ port: 80 }] }] });
  e.create("valid");
  e.each("subsets", [[], [{}], [{ notReadyAddresses: [{ ip: "2001:DB8::1", hostname: "a", nodeName: "a.b" }] }]]);
  e.create("written by the controller", { "metadata.labels[endpoints.kubernetes.io/managed-by]": "endpoint-controller", "subsets[0].addresses[0].ip": "2001:DB8::1" });
  e.create("invalid addresses", { "subsets[0].addresses": [{ ip: "", hostname: "a.b", nodeName: "" }, { ip: "127.0.0.1" }, { ip: "192.0.02.1" }] });
  e.create("invalid ports", { "subsets[0].ports": [{ port: 0, protocol: "x", appProtocol: "" }, { name: "A", port: 1, appProtocol: "a" }] });
  e.update("", { "subsets[0].addresses[0].ip": "::1" });
  e.update("", { "subsets[0].addresses[0].ip": "2001:DB8::1" });
  e.table("empty", { subsets: undefined });
  e.table("not ready", { subsets: [{ notReadyAddresses: [{ ip: "192.0.2.1" }], ports: [{ port: 1 }] }] });
  e.table("many", { "subsets[+]": { addresses: times(4, (index) => ({ ip: `2001:db8::${index + 1}` })), ports: [{ name: "a", port: 1 }, { name: "b", port: 2 }] } });
  e.table("without ports", { subsets: [{ addresses: times(5, (index) => ({ ip: `192.0.2.${index + 1}` })) }] });
});
