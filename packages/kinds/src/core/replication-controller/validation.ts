/** Validation of ReplicationControllers. */
import { semanticEqual } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { ReplicationController } from "@quorate/schema/api/core/v1";
import {
  validateAlwaysRestarts,
  validateSelectsTemplate,
  type WriteValidator,
} from "../../generic/workload/validation.ts";
import { validatePodTemplate } from "../pod/validation/pod.ts";

/** Unlike in apps, the selector may change. */
export const validateReplicationController: WriteValidator<ReplicationController> = (
  { spec },
  current,
  context,
) => {
  const errors = new FieldErrors();
  const { selector = {}, template } = spec;
  errors.nonNegative(spec, "minReadySeconds", "spec");
  if (Object.keys(selector).length === 0) errors.required("spec.selector");
  errors.nonNegative(spec, "replicas", "spec");
  if (template) {
    validateSelectsTemplate({ matchLabels: selector }, template, errors);
    validatePodTemplate(template, "spec.template", errors, context, current?.spec.template);
    validateAlwaysRestarts(template, "ReplicationController", errors);
  } else errors.required("spec.template");
  if (current) validateNonConvertible(selector, current, errors);
  return errors.list;
};

/** Compat: an annotation can mark a field as lost in a conversion; only the selector is known to be one. */
function validateNonConvertible(
  selector: Record<string, string>,
  { metadata, spec }: ReplicationController,
  errors: FieldErrors,
): void {
  for (const [key, value] of Object.entries(metadata.annotations ?? {})) {
    const [prefix = "", field] = key.split("/");
    if (!prefix.startsWith("non-convertible.kubernetes.io") || field === undefined) continue;
    if (!field.includes("selector")) errors.notFound(field, value, "unknown non-convertible field");
    else if (!semanticEqual(selector, spec.selector, "labels")) {
      errors.invalid("spec.selector", selector, "cannot update non-convertible selector");
    }
  }
}
