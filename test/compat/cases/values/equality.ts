/** When two values are the same: for immutable fields, generations and CEL's `==`. */
import { cases } from "../../src/cases.ts";
import { ANY, things } from "./things.ts";

export default cases({}, (c) => {
  const labels = { app: "a" };
  const container = { name: "c", image: "i", env: [{ name: "A", value: "1Gi" }], resources: { limits: { memory: "1Gi" } } };
  const template = { metadata: { labels }, spec: { automountServiceAccountToken: false, containers: [container] } };
  const subjects = [
    c.kind({ apiVersion: "apps/v1", kind: "Deployment", spec: { selector: { matchLabels: labels }, template } }).at("spec.template.spec"),
    c.kind({ apiVersion: "batch/v1", kind: "Job", spec: { manualSelector: true, selector: { matchLabels: labels }, template } }).with({ "spec.template.spec.restartPolicy": "Never" }).at("spec.template.spec"),
    c.kind({ apiVersion: "v1", kind: "Pod", spec: template.spec }).at("spec"),
  ];
  for (const subject of subjects) {
    subject.update("a quantity in another form", { "containers[0].resources.limits.memory": "1073741824" });
    subject.update("an env value is no quantity", { "containers[0].env[0].value": "1073741824" });
  }
  const claim = c.kind({ apiVersion: "v1", kind: "PersistentVolumeClaim", spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } });
  claim.update("a quantity in another form", { "spec.resources.requests.storage": "1073741824" });

  const free = things(c, "Counted", ANY).at("spec");
  for (const a of [null, [], {}]) {
    free.update(`gains ${JSON.stringify(a)}`, { a });
    free.update(`loses ${JSON.stringify(a)}`, { a: undefined }, { from: { a } });
  }
  free.update("no quantities", { "limits.cpu": "1000m" }, { from: { "limits.cpu": "1" } });

  const same = { "x-kubernetes-validations": [{ rule: "self == oldSelf" }] };
  const untyped = { "x-kubernetes-preserve-unknown-fields": true };
  const properties = {
    free: { ...ANY, ...same },
    holder: { type: "object", properties: { untyped, other: untyped }, ...same },
    list: { type: "array", maxItems: 3, items: ANY, ...same },
    embedded: { ...ANY, "x-kubernetes-embedded-resource": true, ...same },
  };
  const fixed = things(c, "Fixed", { type: "object", properties }).at("spec");
  const from = { free: { a: { b: [1] } }, holder: { untyped: { a: 1 } }, list: [{ a: 1 }], embedded: { apiVersion: "v1", kind: "A", metadata: { labels } } };
  for (const changes of [{}, { "free.a.b": [2] }, { "free.c": 1 }, { free: { renamed: 1 } }, { "holder.untyped.a": 2 }, { holder: { other: 1 } }, { "list[0].a": 2 }, { "embedded.metadata.labels.app": "b" }]) {
    fixed.update(JSON.stringify(changes), changes, { from });
  }
});
