/** A dual-stack cluster that accepts ambiguous addresses: IP families, and the fields that predate strict IPs. */
import { cases } from "../../src/cases.ts";

export default cases({ flags: ["--service-cluster-ip-range=10.96.0.0/16,fd00:96::/112", "--feature-gates=StrictIPCIDRValidation=false"] }, (c) => {
  const s = c.kind({ apiVersion: "v1", kind: "Service", spec: { selector: { app: "a" }, ports: [{ port: 80 }] } }).at("spec");
  s.each("ipFamilyPolicy", ["SingleStack", "PreferDualStack", "RequireDualStack"]);
  s.with({ ipFamilyPolicy: "RequireDualStack" }).each("ipFamilies", [["IPv6"], ["IPv6", "IPv4"]]);
  s.create("", { clusterIP: "fd00:96::A" });
  const single = s.with({ clusterIP: "10.96.0.10" });
  single.update("second family is added", { ipFamilyPolicy: "RequireDualStack" });
  single.update("second address is added", { ipFamilyPolicy: "RequireDualStack", "clusterIPs[+]": "fd00:96::b" });
  single.update("second address without the policy", { "clusterIPs[+]": "fd00:96::b" });
  single.update("second address comes first", { ipFamilyPolicy: "RequireDualStack", clusterIP: "fd00:96::b", clusterIPs: ["fd00:96::b", "10.96.0.10"], ipFamilies: ["IPv6", "IPv4"] });
  single.update("family changes", { clusterIP: "fd00:96::b", clusterIPs: ["fd00:96::b"], ipFamilies: ["IPv6"] });
  const dual = s.with({ ipFamilyPolicy: "RequireDualStack", clusterIP: "10.96.0.11", clusterIPs: ["10.96.0.11", "fd00:96::c"] });
  dual.update("second family is released", { ipFamilyPolicy: "SingleStack" });
  dual.update("released without the policy", { clusterIPs: ["10.96.0.11"], ipFamilies: ["IPv4"] });
  dual.update("first family is released", { ipFamilyPolicy: "SingleStack", clusterIP: "fd00:96::c", clusterIPs: ["fd00:96::c"], ipFamilies: ["IPv6"] });
  dual.update("second address changes", { "clusterIPs[1]": "fd00:96::d" });
  dual.update("lists are left out", { clusterIPs: undefined, ipFamilies: undefined });
  dual.update("to an external name", { type: "ExternalName", externalName: "a.b" });
  dual.table("two addresses");

  s.create("ambiguous addresses", { type: "LoadBalancer", externalIPs: ["192.0.02.1", "::ffff:192.0.2.1"], loadBalancerSourceRanges: ["10.0.0.1/8", "010.0.0.0/8"] });
  s.create("malformed addresses", { type: "LoadBalancer", externalIPs: ["x", "127.0.0.01"], loadBalancerSourceRanges: ["10.0.0.1"] });
  c.kind({ apiVersion: "v1", kind: "Endpoints" }).create("ambiguous endpoints", { subsets: [{ addresses: [{ ip: "192.0.02.1" }], notReadyAddresses: [{ ip: "::ffff:192.0.2.1" }] }] });
  c.kind({ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice", addressType: "IPv4" }).create("ambiguous slice", { endpoints: [{ addresses: ["192.0.02.1"] }] });
  c.kind({ apiVersion: "v1", kind: "Node" }).create("ambiguous pod CIDR", { "spec.podCIDR": "10.0.0.1/8" });
  c.kind({ apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy" }).create("ambiguous block", { "spec.egress": [{ to: [{ ipBlock: { cidr: "10.0.0.1/8", except: ["010.1.0.0/16"] } }] }] });
});
