/** ReplicationControllers. */
import { cases } from "../../src/cases.ts";
import { counterCases, scaleCases, template, templateCases } from "../apps/workload.ts";

const LOST = "metadata.annotations[non-convertible.kubernetes.io/";

export default cases({}, (c) => {
  const rc = c.kind({ apiVersion: "v1", kind: "ReplicationController", spec: { template } });
  templateCases(rc);
  scaleCases(rc);
  counterCases(rc, ["replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas", "observedGeneration"]);
  rc.each("spec.selector", [{}, { app: "b" }, { "a b": "c" }]);
  rc.create("selector without labels", { "spec.selector": { app: "a" }, "spec.template.metadata": undefined });
  const relabel = { "spec.selector.app": "b", "spec.template.metadata.labels.app": "b" };
  rc.update("selector changed", relabel);
  rc.update("template removed", { "spec.template": undefined });
  rc.update("non-convertible selector changed", relabel, { from: { [`${LOST}spec.selector]`]: "x" } });
  const frozen = rc.live({ from: { [`${LOST}spec.other]`]: "x" } });
  frozen.update("other non-convertible field");
  frozen.delete("without the orphan finalizer", { propagationPolicy: "Background" });
});
