/** Validation of ReplicationControllers. */
import { type FieldError, hasField, type KubernetesObject, objectIn, stringMapIn } from "@quorate/object";
import { Findings } from "@quorate/schema";
import { SELECTOR_MISMATCH, validateAlwaysRestarts } from "../../generic/workload/validation.ts";
import { validatePodTemplate } from "../pod/validation/pod.ts";

export function validateReplicationController(object: KubernetesObject): FieldError[] {
  const findings = new Findings();
  const spec = object.spec ?? {};
  findings.nonNegative(spec, "minReadySeconds", "spec");
  const selector = stringMapIn(spec, "selector");
  if (Object.keys(selector).length === 0) findings.required("spec.selector");
  findings.nonNegative(spec, "replicas", "spec");
  if (!hasField(spec, "template")) findings.required("spec.template");
  else {
    const template = objectIn(spec, "template");
    const labels = stringMapIn(objectIn(template, "metadata"), "labels");
    const all = Object.entries(selector).every(([key, value]) => labels[key] === value);
    if (!all) findings.invalid("spec.template.metadata.labels", labels, SELECTOR_MISMATCH);
    validatePodTemplate(template, "spec.template", findings);
    validateAlwaysRestarts(template, "ReplicationController", findings);
  }
  return findings.list;
}
