/** Validation of DaemonSets. */
import { FieldErrors } from "@quorate/schema";
import type { DaemonSet, DaemonSetStatus, DaemonSetUpdateStrategy } from "@quorate/schema/api/apps/v1";
import { validatePodTemplate } from "../../core/pod/validation/pod.ts";
import { internalForm } from "../../generic/internal-form.ts";
import { counterValidator } from "../../generic/workload/status.ts";
import {
  validateAlwaysRestarts,
  validateSelectorSyntax,
  validateSelectsTemplate,
  type WriteValidator,
} from "../../generic/workload/validation.ts";
import { isZeroAmount, validateSelectorNotEmpty } from "./rollout.ts";

/** The selector is immutable. A missing one is reported only as not matching the template. */
export const validateDaemonSet: WriteValidator<DaemonSet> = ({ spec }, current, context) => {
  const errors = new FieldErrors();
  const { selector, template } = spec;
  if (current) errors.immutable(selector, current.spec.selector, "spec.selector");
  if (validateSelectorSyntax(selector, errors)) validateSelectsTemplate(selector, template, errors);
  validateSelectorNotEmpty(selector, "daemonset", errors);
  validatePodTemplate(template, "spec.template", errors, context, current?.spec.template);
  validateAlwaysRestarts(template, "DaemonSet", errors);
  errors.nonNegative(spec, "minReadySeconds", "spec");
  validateStrategy(spec.updateStrategy, errors);
  errors.nonNegative(spec, "revisionHistoryLimit", "spec");
  return errors.list;
};

/** A rolling update has either maxUnavailable or maxSurge. */
function validateStrategy({ type = "", rollingUpdate }: DaemonSetUpdateStrategy, errors: FieldErrors): void {
  if (type === "OnDelete") return;
  const { maxUnavailable = 0, maxSurge = 0 } = rollingUpdate ?? {};
  if (type !== "RollingUpdate") {
    const shown = internalForm({ type, rollingUpdate: rollingUpdate && { maxUnavailable, maxSurge } });
    errors.notSupported("spec.updateStrategy", shown, ["RollingUpdate", "OnDelete"]);
    return;
  }
  const unavailableField = "spec.updateStrategy.rollingUpdate.maxUnavailable";
  const surgeField = "spec.updateStrategy.rollingUpdate.maxSurge";
  errors.intOrPercent(unavailableField, maxUnavailable);
  errors.intOrPercent(surgeField, maxSurge);
  errors.notMoreThan100Percent(unavailableField, maxUnavailable);
  errors.notMoreThan100Percent(surgeField, maxSurge);
  if (isZeroAmount(maxUnavailable) !== isZeroAmount(maxSurge)) return;
  if (isZeroAmount(maxSurge)) errors.required(unavailableField, "cannot be 0 when maxSurge is 0");
  else errors.invalid(surgeField, maxSurge, "may not be set when maxUnavailable is non-zero");
}

/** No counter is negative. */
export const validateDaemonSetStatus = counterValidator<DaemonSetStatus>({
  counters: [
    "currentNumberScheduled",
    "numberMisscheduled",
    "desiredNumberScheduled",
    "numberReady",
    "observedGeneration",
    "updatedNumberScheduled",
    "numberAvailable",
    "numberUnavailable",
    "collisionCount",
  ],
});
