/** APIServices. */
import { cases } from "../../src/cases.ts";

export default cases({}, (c) => {
  const x = c.kind({ apiVersion: "apiregistration.k8s.io/v1", kind: "APIService", metadata: { name: "v1.none.example.com" }, spec: { group: "none.example.com", version: "v1", groupPriorityMinimum: 1, versionPriority: 1 } });
  const spec = x.at("spec");
  x.create("local");
  x.create("empty spec", { spec: {} });
  x.each("metadata.name", ["a", "a%"]);
  spec.create("bad values", { group: "A", version: "1", groupPriorityMinimum: 20_001, versionPriority: 1001, caBundle: "AAAA", insecureSkipTLSVerify: true });
  spec.each("service", [{}, { namespace: "n", name: "s" }, { namespace: "n", name: "s", port: 0 }]);
  spec.create("insecure with a CA", { service: { namespace: "n", name: "s" }, caBundle: "AAAA", insecureSkipTLSVerify: true });
  x.merge("version changed", { spec: { version: "v2" } });
  x.merge("priority", { spec: { versionPriority: 2 }, status: null });
  x.merge("bad condition", { status: { conditions: [{ type: "A", status: "Maybe" }] } }, { sub: "status" });
  x.merge("status keeps the rest", { metadata: { labels: { a: "b" } }, spec: { versionPriority: 2 } }, { sub: "status" });
  x.table("local");
});
