/** Validation of pods and of pod templates. */
import type { FieldError } from "@quorate/object";
import { FieldErrors, type StrategyContext, validateAnnotations } from "@quorate/schema";
import type { Pod, PodTemplate, PodTemplateSpec } from "@quorate/schema/api/core/v1";
import { validatePodAnnotations, validateProfilesMatch } from "./annotations.ts";
import { validateImagePadding } from "./containers.ts";
import { PodOptions } from "./options.ts";
import { validatePodSpec } from "./pod-spec.ts";

/** The pod template of a workload. On update, `old` may keep what rules that came later would reject. */
export function validatePodTemplate(
  template: PodTemplateSpec,
  field: string,
  errors: FieldErrors,
  { gates }: Pick<StrategyContext, "gates">,
  old?: PodTemplateSpec,
): void {
  const { metadata, spec } = template;
  const options = new PodOptions(gates, old);
  errors.labels(metadata.labels ?? {}, `${field}.labels`);
  validateAnnotations(metadata.annotations ?? {}, `${field}.annotations`, errors.list);
  validatePodAnnotations(template, `${field}.annotations`, errors, options);
  validatePodSpec(spec, undefined, `${field}.spec`, errors, options);
  validateProfilesMatch(template, `${field}.spec`, errors);
  if (spec.ephemeralContainers) {
    errors.forbidden(`${field}.spec.ephemeralContainers`, "ephemeral containers not allowed in pod template");
  }
}

/** A PodTemplate object, on create and on update. */
export function validatePodTemplateObject(
  { template }: PodTemplate,
  context: StrategyContext,
  current?: PodTemplate,
): FieldError[] {
  const errors = new FieldErrors(context.gates);
  validatePodTemplate(template, "template", errors, context, current?.template);
  return errors.list;
}

/** What holds for a pod after any write of its spec. */
export function validatePodFields(pod: Pod, errors: FieldErrors, options: PodOptions): void {
  const { spec } = pod;
  validatePodAnnotations(pod, "metadata.annotations", errors, options);
  validatePodSpec(spec, pod, "spec", errors, options);
  if (!spec.serviceAccountName) {
    spec.volumes?.forEach(({ projected }, index) => {
      projected?.sources?.forEach(({ serviceAccountToken }, position) => {
        if (serviceAccountToken === undefined) return;
        const field = `spec.volumes[${index}].projected.sources[${position}].serviceAccountToken`;
        errors.forbidden(field, "must not be specified when serviceAccountName is not set");
      });
    });
  }
  errors.nonNegative(spec, "terminationGracePeriodSeconds", "spec");
  for (const list of ["containers", "initContainers"] as const) {
    spec[list]?.forEach((container, index) => {
      validateImagePadding(container, `spec.${list}[${index}]`, errors);
    });
  }
}

/** A pod as it is created. */
export function validatePod(pod: Pod, { gates }: StrategyContext): FieldError[] {
  const errors = new FieldErrors(gates);
  const { spec } = pod;
  validatePodFields(pod, errors, new PodOptions(gates));
  if (spec.ephemeralContainers) errors.forbidden("spec.ephemeralContainers", "cannot be set on create");
  if (spec.nodeName && spec.schedulingGates) {
    errors.forbidden("spec.nodeName", "cannot be set until all schedulingGates have been cleared");
  }
  validateProfilesMatch(pod, "spec", errors);
  return errors.list;
}
