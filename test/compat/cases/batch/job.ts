/** Creates and updates of Jobs. */
import { cases, long, times } from "../../src/cases.ts";
import { WARNED } from "../apps/workload.ts";
import { job } from "./objects.ts";

export default cases({}, (c) => {
  const x = c.kind(job);
  const spec = x.at("spec");
  x.create("valid");
  x.create("empty spec", { spec: {} });
  x.each("metadata.name", ["a.b", long(64)]);
  x.create("template warning", WARNED);
  x.update("template warning", { "spec.parallelism": 2 }, { from: WARNED });
  x.update("nothing", {}, { from: WARNED });
  spec.create("negative numbers", { parallelism: -1, completions: -1, activeDeadlineSeconds: -1, backoffLimit: -1, ttlSecondsAfterFinished: -1, backoffLimitPerIndex: -1, maxFailedIndexes: -1 });
  spec.create("only parallelism", { parallelism: 2 });
  spec.each("managedBy", ["a.b/c", "", "a", "A/b", "a.b/c d", `a.b/${long(60)}`]);
  spec.each("completionMode", ["Indexed", "", "Other"]);
  spec.create("unknown mode with per-index limits", { completionMode: "Other", maxFailedIndexes: 1 });
  spec.each("podReplacementPolicy", ["Failed", "", "Never"]);
  spec.each("template.spec.restartPolicy", ["OnFailure", undefined, "Sometimes"]);
  spec.each("template.metadata.labels", [{ a: "b" }, { "job-name": "x" }, { "controller-uid": "x", "batch.kubernetes.io/controller-uid": "x" }]);
  const selectors = [{}, { matchLabels: { a: "b" } }, { matchLabels: { "job-name": "subject" } }, { matchExpressions: [{ key: "a", operator: "Is" }] }, { matchExpressions: [{ key: "a", operator: "In", values: ["a b"] }] }];
  spec.each("selector", selectors);
  for (const selector of [undefined, ...selectors]) spec.create(`manual selector ${JSON.stringify(selector)}`, { manualSelector: true, selector });
  spec.create("manual selector that matches", { manualSelector: true, selector: selectors[1], "template.metadata.labels.a": "b" });

  const indexed = spec.with({ completionMode: "Indexed", completions: 10 });
  indexed.create("no completions", { completions: undefined, parallelism: 100_001 });
  indexed.create("hostname too long", { "/metadata.name": long(62) });
  indexed.create("name with a dot", { "/metadata.name": "a.b" });
  indexed.create("more failed indexes than completions", { maxFailedIndexes: 100_001 });
  indexed.create("limit per index", { backoffLimitPerIndex: 1, maxFailedIndexes: 10 });
  indexed.create("many completions", { completions: 100_001, parallelism: 10_001 });
  for (const max of [undefined, 10_000, 10_001]) indexed.create(`many completions, ${max} failed`, { completions: 100_001, parallelism: max, backoffLimitPerIndex: 1, maxFailedIndexes: max });
  spec.create("success policy without indexes", { successPolicy: { rules: [{ succeededCount: 1 }] } });
  indexed.each("successPolicy.rules", [undefined, [{}], times(21, () => ({ succeededCount: 1 })), [{ succeededCount: -1 }, { succeededCount: 11 }, { succeededCount: 4, succeededIndexes: "1,3-4" }, { succeededCount: 1, succeededIndexes: "x" }]]);
  indexed.each("successPolicy.rules[0].succeededIndexes", ["", "0,2-4,9", "+1", "10", "1-10", "1-2-3", "a", "1-b", "-1", "1,", "3-3", "2,1", "1-4,4", "99999999999999999999", "0".repeat(65_537)]);

  const rule = spec.at("podFailurePolicy.rules[0]").with({ "": { action: "FailJob", onExitCodes: { operator: "In", values: [1] } } });
  rule.create("failure policy");
  rule.create("failure policy with restarts", { "/spec.template.spec.restartPolicy": "OnFailure", "/spec.podReplacementPolicy": "TerminatingOrFailed" });
  rule.each("action", ["", "FailIndex", "Retry"]);
  rule.create("FailIndex with a limit per index", { action: "FailIndex", "/spec.completionMode": "Indexed", "/spec.backoffLimitPerIndex": 1 });
  rule.each("onExitCodes", [undefined, {}, { operator: "NotIn", values: [0] }, { operator: "Is", values: [] }]);
  rule.each("onExitCodes.values", [[0], [2, 1, 1], times(256, (index) => index + 1)]);
  rule.each("onExitCodes.containerName", ["c", "", "d"]);
  rule.create("init container", { "onExitCodes.containerName": "d", "/spec.template.spec.initContainers": [{ name: "d", image: "i" }] });
  rule.create("codes and conditions", { onPodConditions: [{ type: "A" }] });
  rule.with({ onExitCodes: undefined }).each("onPodConditions", [[{ type: "A" }], [{ type: "a b", status: "Maybe" }, {}], times(21, () => ({ type: "A" }))]);
  spec.each("podFailurePolicy.rules", [undefined, [], times(21, () => ({ action: "Count", onPodConditions: [{ type: "A" }] }))]);

  spec.update("mutable fields", { parallelism: 3, activeDeadlineSeconds: 5, backoffLimit: 1, ttlSecondsAfterFinished: 1000, suspend: true, podReplacementPolicy: "Failed", manualSelector: true });
  spec.update("immutable fields", { completions: 2, managedBy: "a.b/c", "selector.matchLabels.job-name": "subject", "template.spec.nodeSelector": { a: "b" } });
  spec.update("to indexed", { completionMode: "Indexed", backoffLimitPerIndex: 1, successPolicy: { rules: [{ succeededCount: 1 }] }, podFailurePolicy: { rules: [] }, podReplacementPolicy: "Failed" });
  spec.update("selector removed", { selector: undefined });
  indexed.update("completions alone", { completions: 5 });
  indexed.update("completions with parallelism", { completions: 5, parallelism: 5 });
  indexed.update("completions removed", { completions: undefined });
  indexed.update("hostname grows too long", { completions: 11, parallelism: 11 }, { from: { "/metadata.name": long(61) } });

  const pod = spec.with({ suspend: true }).at("template.spec");
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [{ key: "a", operator: "Exists" }] }] } };
  const podAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: "a" }] };
  const affinities = Object.entries({ none: undefined, empty: {}, node: { nodeAffinity }, pod: { podAffinity }, both: { nodeAffinity, podAffinity } });
  for (const [before, old] of affinities) for (const [after, affinity] of affinities) if (old !== affinity) pod.update(`affinity from ${before} to ${after}`, { affinity }, { from: { affinity: old }, only: ["spec.template.spec.affinity"] });
  const steer = { nodeSelector: { a: "b" }, tolerations: [{ operator: "Exists" }], schedulingGates: [{ name: "a" }], "/spec.template.metadata.labels.a": "b", "/spec.template.metadata.annotations.a": "b", "containers[0].resources.requests.cpu": "1" };
  const startTime = { "status.startTime": "2020-01-01T00:00:00Z" };
  pod.update("suspended", steer);
  pod.update("suspended after a start", steer, { fromStatus: { ...startTime, "status.conditions": [{ type: "Suspended", status: "True" }] } });
  pod.update("being suspended", steer, { fromStatus: startTime });
  pod.update("suspended with active pods", steer, { fromStatus: { "status.active": 1 } });
  pod.update("init container resources", { "initContainers[0].resources.requests.cpu": "1" }, { from: { initContainers: [{ name: "d", image: "i" }] } });
  pod.update("image", { "containers[0].image": "j" });
  pod.update("container added", { "containers[+]": { name: "d", image: "i" } });
  x.delete("default propagation", undefined, { only: ["metadata.name"] });
});
