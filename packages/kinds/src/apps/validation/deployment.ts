/** Validation of Deployments and ReplicaSets. */
import { FieldErrors, type StrategyContext } from "@quorate/schema";
import type {
  Deployment,
  DeploymentStatus,
  DeploymentStrategy,
  ReplicaSet,
  ReplicaSetSpec,
} from "@quorate/schema/api/apps/v1";
import { validatePodTemplate } from "../../core/pod/validation/pod.ts";
import { internalForm } from "../../generic/internal-form.ts";
import { validateDelegation, validateDelegationUpdate } from "../../generic/workload/delegation.ts";
import { counterValidator } from "../../generic/workload/status.ts";
import {
  validateAlwaysRestarts,
  validateSelectsTemplate,
  type WriteValidator,
} from "../../generic/workload/validation.ts";
import { integerAnnotation, ROLLBACK_TO } from "../legacy-annotations.ts";
import { isZeroAmount, validateRequiredSelector } from "./rollout.ts";

/** The selector is immutable. */
export const validateDeployment: WriteValidator<Deployment> = (next, current, context) => {
  const errors = new FieldErrors(context.gates);
  const { metadata, spec } = next;
  errors.nonNegative(spec, "replicas", "spec");
  validateSelectorAndTemplate(spec, current?.spec, context, errors);
  validateStrategy(spec.strategy, errors);
  errors.nonNegative(spec, "minReadySeconds", "spec");
  errors.nonNegative(spec, "revisionHistoryLimit", "spec");
  const revision = integerAnnotation(metadata, ROLLBACK_TO) ?? 0n;
  if (revision < 0n) errors.invalid("spec.rollback.version", revision, "must be greater than or equal to 0");
  errors.nonNegative(spec, "progressDeadlineSeconds", "spec");
  const { progressDeadlineSeconds: seconds, minReadySeconds = 0 } = spec;
  if (seconds !== undefined && seconds <= minReadySeconds) {
    errors.invalid("spec.progressDeadlineSeconds", seconds, "must be greater than minReadySeconds");
  }
  if (current) errors.immutable(spec.selector, current.spec.selector, "spec.selector");
  validateDelegation(next, current, errors);
  if (current) validateDelegationUpdate(next, current, errors);
  return errors.list;
};

/** The selector is immutable. */
export const validateReplicaSet: WriteValidator<ReplicaSet> = (next, current, context) => {
  const errors = new FieldErrors(context.gates);
  const { spec } = next;
  errors.nonNegative(spec, "replicas", "spec");
  errors.nonNegative(spec, "minReadySeconds", "spec");
  validateSelectorAndTemplate(spec, current?.spec, context, errors);
  if (current) errors.immutable(spec.selector, current.spec.selector, "spec.selector");
  validateDelegation(next, current, errors);
  if (current) validateDelegationUpdate(next, current, errors);
  return errors.list;
};

/** Compat: the messages name the same kind for both, and an invalid selector hides the template's errors. */
function validateSelectorAndTemplate(
  { selector, template }: ReplicaSetSpec,
  current: ReplicaSetSpec | undefined,
  context: StrategyContext,
  errors: FieldErrors,
): void {
  if (!validateRequiredSelector(selector, "deployment", errors)) {
    errors.invalid("spec.selector", selector, "invalid label selector");
    return;
  }
  validateSelectsTemplate(selector, template, errors);
  validatePodTemplate(template, "spec.template", errors, context, current?.template);
  validateAlwaysRestarts(template, "ReplicaSet", errors);
}

function validateStrategy({ type = "", rollingUpdate }: DeploymentStrategy, errors: FieldErrors): void {
  const field = "spec.strategy.rollingUpdate";
  const { maxUnavailable = 0, maxSurge = 0 } = rollingUpdate ?? {};
  if (type === "Recreate") {
    if (rollingUpdate) errors.forbidden(field, "may not be specified when strategy `type` is 'Recreate'");
  } else if (type === "RollingUpdate") {
    errors.intOrPercent(`${field}.maxUnavailable`, maxUnavailable);
    errors.intOrPercent(`${field}.maxSurge`, maxSurge);
    if (isZeroAmount(maxUnavailable) && isZeroAmount(maxSurge)) {
      errors.invalid(`${field}.maxUnavailable`, maxUnavailable, "may not be 0 when `maxSurge` is 0");
    }
    errors.notMoreThan100Percent(`${field}.maxUnavailable`, maxUnavailable);
  } else {
    const shown = internalForm({ type, rollingUpdate: rollingUpdate && { maxUnavailable, maxSurge } });
    errors.notSupported("spec.strategy", shown, ["Recreate", "RollingUpdate"]);
  }
}

/** No counter is negative or exceeds its total. */
export const validateDeploymentStatus = counterValidator<DeploymentStatus>({
  counters: [
    "observedGeneration",
    "replicas",
    "updatedReplicas",
    "readyReplicas",
    "availableReplicas",
    "unavailableReplicas",
    "terminatingReplicas",
    "collisionCount",
  ],
  withinReplicas: ["updatedReplicas", "readyReplicas", "availableReplicas"],
  readyName: "readyReplicas",
});
