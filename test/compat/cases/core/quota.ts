/** ResourceQuotas and LimitRanges. */
import { cases } from "../../src/cases.ts";

export default cases({}, (c) => {
  const q = c.kind({ apiVersion: "v1", kind: "ResourceQuota", spec: { hard: { pods: "1" } } }).at("spec");
  q.each("hard", [
    { "count/pods": "1", "requests.hugepages-2Mi": "2Mi", "hugepages-1Gi": "1Gi", "requests.a.b/c": "0.5" },
    { storage: "1", "limits.hugepages-2Mi": "1", "requests.other": "1", "a b": "-1" },
    { pods: "0.5", "a.b/c": "0.5", cpu: "-1" },
    { cpu: "2", "limits.cpu": "1", "requests.memory": "2Gi", memory: "1", "limits.memory": "1Gi", "ephemeral-storage": "2", "limits.ephemeral-storage": "1" },
    { "requests.ephemeral-storage": "2", "limits.ephemeral-storage": "1", "requests.cpu": "1", "limits.cpu": "1" },
  ]);
  q.each("scopes", [["BestEffort", "Terminating"], ["x"], ["BestEffort", "NotBestEffort", "Terminating", "NotTerminating"], ["VolumeAttributesClass"]]);
  q.with({ hard: { "requests.cpu": "1", "count/jobs": "1" } }).each("scopes", [["BestEffort"], ["PriorityClass", "CrossNamespacePodAffinity"], ["x"]]);
  q.create("scope of claims", { hard: { "requests.storage": "1", persistentvolumeclaims: "1" }, scopes: ["VolumeAttributesClass"] });
  q.each("scopeSelector.matchExpressions", [
    [{ scopeName: "PriorityClass", operator: "In", values: ["a"] }, { scopeName: "BestEffort", operator: "Exists" }],
    [{ scopeName: "x", operator: "x" }, { scopeName: "Terminating", operator: "In" }, { scopeName: "PriorityClass", operator: "DoesNotExist", values: ["a"] }],
    [{ scopeName: "VolumeAttributesClass", operator: "Exists" }],
    [{ scopeName: "Terminating", operator: "Exists" }, { scopeName: "NotTerminating", operator: "Exists" }],
  ]);
  const scoped = q.with({ scopes: ["BestEffort", "Terminating"] });
  scoped.update("scopes in another order", { scopes: ["Terminating", "BestEffort", "Terminating"] });
  scoped.update("scopes removed", { scopes: undefined });
  q.update("no warning", { hard: { cpu: "2", "limits.cpu": "1" } });
  q.status("invalid", { "/status": { hard: { x: "-1" }, used: { pods: "0.5" } } });
  q.status("valid", { "/status": { hard: { pods: "1" }, used: { pods: "0" } }, hard: undefined });
  q.table("used", {}, { fromStatus: { status: { hard: { pods: "1", "limits.cpu": "2" }, used: { "limits.cpu": "1" } } } });

  const range = c.kind({ apiVersion: "v1", kind: "LimitRange", spec: { limits: [{ type: "Container" }] } });
  const item = range.at("spec.limits[0]");
  range.create("without a name", { "metadata.name": undefined }, { without: ["name"] });
  range.each("spec.limits", [[], [{ type: "" }, { type: "x" }, { type: "a.b/c", min: { pods: "1", x: "1" } }, { type: "a.b/c" }]]);
  item.create("defaults", { max: { cpu: "2" }, min: { cpu: "1", memory: "1Mi" }, maxLimitRequestRatio: { cpu: "2" } });
  item.create("invalid names", { max: { storage: "1", x: "1" }, min: { "requests.a.b/c": "1" }, maxLimitRequestRatio: { "a b": "1" } });
  item.create("above the maximum", { max: { cpu: "1" }, min: { cpu: "2" }, default: { cpu: "3" }, defaultRequest: { cpu: "4" } });
  item.create("below the minimum", { min: { cpu: "3" }, default: { cpu: "2" }, defaultRequest: { cpu: "1" } });
  item.with({ min: { cpu: "300m" }, max: { cpu: "1" } }).each("maxLimitRequestRatio.cpu", ["0.5", "3.333", "3.334"]);
  item.create("ratio of large amounts", { min: { memory: "1Ei" }, max: { memory: "2Ei" }, maxLimitRequestRatio: { memory: "2.5" } });
  item.create("ratio without a minimum above zero", { min: { cpu: "0" }, max: { cpu: "1" }, maxLimitRequestRatio: { cpu: "100" } });
  item.create("no overcommit", { default: { "a.b/c": "2", "hugepages-2Mi": "4Mi" }, defaultRequest: { "a.b/c": "1", "hugepages-2Mi": "2Mi" } });
  item.create("pod with defaults", { type: "Pod", default: { x: "1" }, defaultRequest: { cpu: "2" }, max: { cpu: "1" } });
  item.with({ type: "PersistentVolumeClaim" }).each("max", [{ storage: "1Gi" }, { cpu: "1" }]);
  item.update("", { type: "x" });
  range.table("range");
});
