/** PodDisruptionBudgets. */
import { cases } from "../../src/cases.ts";
import { AMOUNTS } from "../apps/workload.ts";

const marker = (operator: string) => ({ key: "pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match", operator });

export default cases({}, (c) => {
  const x = c.kind({ apiVersion: "policy/v1", kind: "PodDisruptionBudget", spec: {} });
  const spec = x.at("spec");
  x.each("metadata.name", ["a", "A:b", "a%"]);
  spec.each("minAvailable", AMOUNTS);
  spec.each("maxUnavailable", [1, -1, "101%"]);
  spec.create("both", { minAvailable: 1, maxUnavailable: "5%", selector: {} });
  spec.each("unhealthyPodEvictionPolicy", ["AlwaysAllow", "", "Never"]);
  spec.each("selector", [{}, { matchExpressions: [{ key: "a", operator: "In", values: ["a b"] }] }, { matchExpressions: [marker("Exists")] }, { matchExpressions: [marker("DoesNotExist")] }, { matchLabels: { a: "b" }, matchExpressions: [marker("Exists")] }]);
  spec.update("selector", { selector: { matchLabels: { a: "b" } } });
  spec.update("amount", { minAvailable: -1 }, { from: { selector: {} } });
  spec.update("marker is dropped", { "selector.matchExpressions": [marker("DoesNotExist")] }, { from: { selector: {} } });
  x.status("negative", { status: { disruptionsAllowed: -1, currentHealthy: -1, desiredHealthy: -1, expectedPods: -1, conditions: [{}] } });
  x.status("valid", { "status.disruptionsAllowed": 1, "spec.minAvailable": 1 });
  x.table("percentage", { "spec.maxUnavailable": "5%" });
});
