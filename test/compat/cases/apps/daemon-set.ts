/** DaemonSets and ControllerRevisions. */
import { cases } from "../../src/cases.ts";
import { AMOUNTS, counterCases, selectorCases, templateCases, workload } from "./workload.ts";

const GENERATION = "metadata.annotations[deprecated.daemonset.template.generation]";

export default cases({}, (c) => {
  const set = c.kind(workload("DaemonSet"));
  templateCases(set);
  selectorCases(set);
  counterCases(set, ["currentNumberScheduled", "numberMisscheduled", "desiredNumberScheduled", "numberReady", "observedGeneration", "updatedNumberScheduled", "numberAvailable", "numberUnavailable", "collisionCount"]);
  set.each("spec.updateStrategy", [{ type: "OnDelete" }, { type: "OnDelete", rollingUpdate: { maxSurge: -1 } }, { type: "Slow" }]);
  set.each("spec.updateStrategy.rollingUpdate.maxUnavailable", AMOUNTS);
  set.each("spec.updateStrategy.rollingUpdate.maxSurge", [1, -1, "101%", "x"]);
  set.create("surge", { "spec.updateStrategy.rollingUpdate": { maxUnavailable: 0, maxSurge: "50%" }, "spec.revisionHistoryLimit": -1 });
  set.each(GENERATION, ["7", "-3", "x", "", "9007199254740993"]);
  set.update("template generation set", { [GENERATION]: "9" });
  set.update("template generation removed", { [GENERATION]: undefined, "spec.template.spec.containers[0].image": "j" });
  set.update("same amount in another unit", { "spec.template.spec.containers[0].resources.limits.memory": "1073741824" }, { from: { "spec.template.spec.containers[0].resources.limits.memory": "1Gi" } });
  set.status("template generation is part of the spec", { [GENERATION]: "9" });

  const revision = c.kind({ apiVersion: "apps/v1", kind: "ControllerRevision", revision: 1, data: { a: 1 } });
  revision.create("valid revision");
  revision.each("data", [undefined, null, [], "a", 1, {}]);
  revision.each("revision", [undefined, -1]);
  revision.update("revision number", { revision: 2 });
  revision.update("data", { data: { a: 2 }, revision: -1 });
  revision.table("owned", { "metadata.ownerReferences": [{ apiVersion: "example.com/v1", kind: "Thing", name: "t", uid: "00000000-0000-0000-0000-000000000001", controller: true }] });
});
