/** Validation of ReplicationControllers. */

import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import { type FieldError, hasField, type KubernetesObject, objectIn, stringMapIn } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { PodTemplateSpec } from "@quorate/schema/api/core/v1";
import { SELECTOR_MISMATCH, validateAlwaysRestarts } from "../../generic/workload/validation.ts";
import { validatePodTemplate } from "../pod/validation/pod.ts";

export function validateReplicationController(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  errors.nonNegative(spec, "minReadySeconds", "spec");
  const selector = stringMapIn(spec, "selector");
  if (Object.keys(selector).length === 0) errors.required("spec.selector");
  errors.nonNegative(spec, "replicas", "spec");
  if (!hasField(spec, "template")) errors.required("spec.template");
  else {
    const template = objectIn(spec, "template");
    const labels = stringMapIn(objectIn(template, "metadata"), "labels");
    const all = Object.entries(selector).every(([key, value]) => labels[key] === value);
    if (!all) errors.invalid("spec.template.metadata.labels", labels, SELECTOR_MISMATCH);
    validatePodTemplate(template as PodTemplateSpec, "spec.template", errors, {
      gates: DEFAULT_FEATURE_GATES,
    });
    validateAlwaysRestarts(template, "ReplicationController", errors);
  }
  return errors.list;
}
