/** Each kind of request once, on a Deployment. Also an example of the notation. */
import { cases, long } from "../../src/cases.ts";

export default cases({}, (c) => {
  const labels = { app: "a" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "i" }] } };
  const d = c.kind({ apiVersion: "apps/v1", kind: "Deployment", spec: { selector: { matchLabels: labels }, template } });
  d.create("valid");
  d.create("as protobuf", {}, { protobuf: true });
  d.create("generated name", { "metadata.name": undefined, "metadata.generateName": "made-" });
  d.create("without permission", {}, { as: "jane" });
  const container = d.at("spec.template.spec.containers[0]");
  container.each("name", ["X", "", long(64), undefined]);
  container.update("port removed", { ports: undefined }, { from: { "ports[+]": { containerPort: 80 } } });
  d.update("selector is immutable", { "spec.selector.matchLabels[a.b/c]": "d" });
  d.status("more ready than exist", { "status.readyReplicas": 3 }, { fromStatus: { "status.replicas": 2 } });
  d.merge("scale", { spec: { replicas: 3 } }, { sub: "scale" });
  d.patch("another container", { spec: { template: { spec: { containers: [{ name: "d", image: "i" }] } } } });
  d.jsonPatch("replicas", [{ op: "replace", path: "/spec/replicas", value: 2 }]);
  d.apply("conflict", { "spec.replicas": 5 });
  d.table("three replicas", { "spec.replicas": 3 });
  d.list("fieldSelector=metadata.name=subject");
  d.delete("with its uid", { preconditions: { uid: "{{metadata.uid}}" } });

  const live = d.live();
  live.apply("forced", { "spec.replicas": 5 }, { manager: "one", force: true });
  live.get("after the apply", { protobuf: true });

  c.given({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a", finalizers: ["a.b/c"] } });
  c.request("any request", "GET /api/v1/namespaces/{ns}/configmaps/a");
});
