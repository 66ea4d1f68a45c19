/** Ingresses and IngressClasses. */
import { cases, long, times } from "../../src/cases.ts";

export default cases({}, (c) => {
  const apiVersion = "networking.k8s.io/v1";
  const backend = { service: { name: "a", port: { number: 80 } } };
  const i = c.kind({ apiVersion, kind: "Ingress", spec: { rules: [{ host: "a.b", http: { paths: [{ path: "/", pathType: "Prefix", backend }] } }] } }).at("spec");
  const annotation = "/metadata.annotations[kubernetes.io/ingress.class]";
  const resource = { apiGroup: "a.b", kind: "A", name: "a" };
  i.each("rules", [undefined, [], [{}], [{ http: {} }]]);
  i.each("rules[0].host", ["*.a.b", "a.*.b", "192.0.2.1", "A"]);
  i.create("invalid paths", { "rules[0].http.paths": [{ path: "a" }, { pathType: "x", backend }, { path: "a//./../%2f%2F/..", pathType: "Exact", backend }, { path: "/.", pathType: "Prefix", backend }, { path: "a", pathType: "ImplementationSpecific", backend }, { pathType: "ImplementationSpecific" }] });
  i.each("defaultBackend", [{}, { resource }, { ...backend, resource }, { resource: { apiGroup: "" } }, { resource: { kind: "..", name: "a/%" } }, { service: {} }, { service: { name: "1a", port: { name: "a" } } }, { service: { name: "a.b", port: { name: "a", number: 1 } } }, { service: { name: "a", port: { name: "1" } } }, { service: { name: "a", port: { number: -1 } } }]);
  i.each("tls", [[{ hosts: ["*.a.b", "a"], secretName: "a" }, {}], [{ hosts: ["", "*"], secretName: "A" }]]);
  i.each("ingressClassName", ["a", ""]);
  for (const ingressClassName of [undefined, "a", "b"]) i.create("", { [annotation]: "a", ingressClassName });
  for (const ingressClassName of [undefined, "b"]) i.update("", { [annotation]: "a", ingressClassName });
  i.update("", { tls: [{ secretName: "A" }] }, { from: { tls: [{ secretName: "a" }] } });
  const wildcard = i.with({ "rules[0].host": "*.a.b" });
  wildcard.update("wildcard rule", { "rules[0].http.paths[0].path": "a" });
  wildcard.update("wildcard rule whose backend starts with a digit", { "rules[0].http.paths[0].path": "a" }, { from: { "rules[0].http.paths[0].backend.service.name": "1a" } });
  const ingress = "/status.loadBalancer.ingress";
  i.status("valid", { [ingress]: [{ ip: "2001:DB8::1" }, { hostname: "a" }] }, { fromStatus: { "status.loadBalancer.ingress": [{ ip: "192.0.2.1" }] } });
  i.status("invalid", { [ingress]: [{ ip: "192.0.02.1" }, { hostname: "A" }, { hostname: "192.0.2.1" }] });
  i.table("default backend", { rules: undefined, defaultBackend: backend });
  i.table("many hosts", { rules: times(5, (index) => ({ host: `h${index}` })), tls: [{}], ingressClassName: "a" }, { fromStatus: { "status.loadBalancer.ingress": [{ hostname: "b" }, { ip: "192.0.2.1" }] } });

  const k = c.kind({ apiVersion, kind: "IngressClass", spec: { controller: "a.b/c" } }).at("spec");
  k.each("controller", ["", "a", "a/", "/a", "A/b", "a/b c", `a/${long(249)}`]);
  k.each("parameters", [resource, {}, { apiGroup: "", kind: "..", name: "/", scope: "x" }, { ...resource, scope: "Namespace" }, { ...resource, scope: "Namespace", namespace: "A" }, { ...resource, namespace: "a" }]);
  k.update("", { controller: "a.b/d" });
  k.update("", { parameters: resource });
  k.table("plain");
  k.table("default", { parameters: resource, "/metadata.annotations[ingressclass.kubernetes.io/is-default-class]": "true" });
});
