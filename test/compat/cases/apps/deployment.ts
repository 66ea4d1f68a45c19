/** Deployments. */
import { cases } from "../../src/cases.ts";
import { AMOUNTS, counterCases, scaleCases, selectorCases, templateCases, workload } from "./workload.ts";

const ROLLBACK = "metadata.annotations[deprecated.deployment.rollback.to]";
const COUNTERS = ["replicas", "readyReplicas", "availableReplicas", "observedGeneration"];

export default cases({}, (c) => {
  const d = c.kind(workload("Deployment"));
  templateCases(d);
  selectorCases(d);
  scaleCases(d);
  counterCases(d, [...COUNTERS, "updatedReplicas", "unavailableReplicas", "terminatingReplicas", "collisionCount"]);
  d.each("spec.strategy", [{ type: "Recreate" }, { type: "Recreate", rollingUpdate: {} }, { type: "Slow" }, { type: "Slow", rollingUpdate: { maxSurge: 1 } }]);
  d.with({ "spec.strategy.rollingUpdate.maxSurge": 0 }).each("spec.strategy.rollingUpdate.maxUnavailable", AMOUNTS);
  d.each("spec.strategy.rollingUpdate.maxSurge", [-1, "200%", "x"]);
  d.each("spec.progressDeadlineSeconds", [-1, 0, 1]);
  d.create("deadline within minReadySeconds", { "spec.minReadySeconds": 600, "spec.revisionHistoryLimit": -1 });
  d.each(ROLLBACK, ["3", "+03", "-1", "", "x", "9223372036854775808"]);
  d.update("rollback", { [ROLLBACK]: "2" });
  d.status("rollback is part of the spec", { [ROLLBACK]: "2" });
});
