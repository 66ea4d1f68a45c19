/** ReplicaSets. */
import { cases } from "../../src/cases.ts";
import { counterCases, scaleCases, selectorCases, templateCases, workload } from "./workload.ts";

const COUNTERS = ["replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas", "observedGeneration"];

export default cases({}, (c) => {
  const set = c.kind(workload("ReplicaSet"));
  templateCases(set);
  selectorCases(set);
  scaleCases(set);
  counterCases(set, [...COUNTERS, "terminatingReplicas"]);
});
