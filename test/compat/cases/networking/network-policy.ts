/** NetworkPolicies. */
import { cases } from "../../src/cases.ts";

export default cases({}, (c) => {
  const p = c.kind({ apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", spec: {} }).at("spec");
  const selector = { matchLabels: { "a b": "c" }, matchExpressions: [{ key: "a", operator: "In" }, { key: "a", operator: "Exists", values: ["a b"] }, { key: "", operator: "x" }] };
  const block = (cidr: string, ...except: string[]) => ({ ipBlock: { cidr, except } });
  p.create("defaults");
  p.create("valid", { ingress: [{ ports: [{}, { port: "a" }, { port: 1, endPort: 2, protocol: "SCTP" }], from: [{ podSelector: {}, namespaceSelector: {} }] }], egress: [{ to: [{ podSelector: {} }, block("2001:DB8::/32", "2001:DB8:1::/48")] }] });
  p.create("invalid selectors", { podSelector: selector, ingress: [{ from: [{ podSelector: selector }, { namespaceSelector: selector }] }] });
  p.create("invalid ports", { egress: [{ ports: [{ protocol: "", port: 0 }, { port: 2, endPort: 1 }, { port: 1, endPort: 65536 }, { port: "A_", endPort: 1 }, { endPort: 1 }] }] });
  p.create("invalid peers", { ingress: [{ from: [{}, { ...block("10.0.0.0/8"), podSelector: {} }, block("", "x"), block("x", "x"), block("10.0.0.1/8", "x", "10.0.0.0/8", "11.0.0.0/16", "::/64")] }] });
  p.each("policyTypes", [["Egress", "Egress"], ["x"], ["x", "Ingress", "Egress"]]);
  const blocked = p.with({ ingress: [{ from: [block("10.0.0.0/8", "10.1.0.0/16")] }], egress: [{ to: [block("192.0.2.0/24")] }] });
  blocked.update("cidr moves away from its exception", { "ingress[0].from[0].ipBlock.cidr": "11.0.0.0/8" });
  blocked.update("empty cidr", { "egress[0].to[0].ipBlock.cidr": "" });
  blocked.update("", { policyTypes: ["Egress"] });
  p.table("all pods");
  p.table("some pods", { podSelector: { matchLabels: { a: "b" }, matchExpressions: [{ key: "c", operator: "NotIn", values: ["d"] }] } });
});
