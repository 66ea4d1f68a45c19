/** RuntimeClasses. */
import { cases } from "../../src/cases.ts";

export default cases({}, (c) => {
  const r = c.kind({ apiVersion: "node.k8s.io/v1", kind: "RuntimeClass", handler: "a" });
  const invalid = { nodeSelector: { "a b": "c d" }, tolerations: [{ key: "a b", operator: "Gt", value: "1" }, { key: "a", effect: "NoExecute" }, { key: "a", effect: "NoExecute", tolerationSeconds: 1 }] };
  r.each("handler", ["", "a.b"]);
  r.each("overhead.podFixed", [{ cpu: "1", "a.b/c": "1" }, { cpu: "-1", x: "1", "a.b/c": "0.5" }, { "hugepages-2Mi": "1Mi" }]);
  r.each("scheduling", [invalid, { nodeSelector: { "beta.kubernetes.io/os": "a" }, tolerations: [{ operator: "Exists" }] }]);
  r.create("any finalizer", { "metadata.finalizers": ["cleanup"] });
  r.update("", { handler: "b" });
  r.update("invalid scheduling", { scheduling: invalid, "overhead.podFixed.cpu": "-1" });
  r.update("", { "scheduling.nodeSelector[beta.kubernetes.io/os]": "a" });
  r.table("class");
});
