/** Validation of StatefulSets. */
import { checkDns1123Label, type FieldError, semanticEqual } from "@quorate/object";
import { collectErrors, FieldErrors, type StrategyContext } from "@quorate/schema";
import type {
  StatefulSet,
  StatefulSetSpec,
  StatefulSetStatus,
  StatefulSetUpdateStrategy,
} from "@quorate/schema/api/apps/v1";
import type { PodTemplateSpec } from "@quorate/schema/api/core/v1";
import { validateClaimSpec } from "../../core/persistent-volume/claim-spec-validation.ts";
import { validatePodTemplate } from "../../core/pod/validation/pod.ts";
import { internalForm } from "../../generic/internal-form.ts";
import { counterValidator } from "../../generic/workload/status.ts";
import {
  validateAlwaysRestarts,
  validateSelectsTemplate,
  type WriteValidator,
} from "../../generic/workload/validation.ts";
import { isZeroAmount, validateRequiredSelector } from "./rollout.ts";

const IMMUTABLE_FIELDS = ["selector", "volumeClaimTemplates", "serviceName", "podManagementPolicy"] as const;
const ONLY_MUTABLE_FIELDS =
  "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', " +
  "'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden";

/** The fields that identify the pods are immutable; claim templates and serviceName are checked on create. */
export const validateStatefulSet: WriteValidator<StatefulSet> = ({ spec }, current, context) => {
  const errors = new FieldErrors();
  const old = current?.spec;
  const { podManagementPolicy = "", persistentVolumeClaimRetentionPolicy: retention } = spec;
  if (podManagementPolicy !== "OrderedReady" && podManagementPolicy !== "Parallel") {
    errors.invalid("spec.podManagementPolicy", podManagementPolicy, "must be 'OrderedReady' or 'Parallel'");
  }
  const allowsRecreate =
    context.gates.isEnabled("StatefulSetRecreateStrategy") || old?.updateStrategy.type === "Recreate";
  validateStrategy(spec.updateStrategy, allowsRecreate, errors);
  for (const key of ["whenDeleted", "whenScaled"] as const) {
    errors.oneOf(retention, key, "spec.persistentVolumeClaimRetentionPolicy", ["Retain", "Delete"]);
  }
  if (!old) {
    spec.volumeClaimTemplates?.forEach((claim, index) => {
      validateClaimSpec(claim.spec, `spec.volumeClaimTemplates[${index}].spec`, errors);
    });
  }
  errors.nonNegative(spec, "replicas", "spec");
  errors.nonNegative(spec, "minReadySeconds", "spec");
  errors.nonNegative(spec.ordinals, "start", "spec.ordinals");
  if (!old) errors.optionalString(spec, "serviceName", "spec", checkDns1123Label);
  if (validateRequiredSelector(spec.selector, "statefulset", errors)) {
    validateSelectsTemplate(spec.selector, spec.template, errors);
    validateTemplate(spec, old, context, errors);
  } else errors.invalid("spec.selector", spec.selector, "");
  validateAlwaysRestarts(spec.template, "StatefulSet", errors);
  if (old && context.gates.hasChange("StatefulSetImmutableErrors")) {
    for (const key of IMMUTABLE_FIELDS) errors.immutable(spec[key], old[key], `spec.${key}`);
  } else if (old && IMMUTABLE_FIELDS.some((key) => !semanticEqual(spec[key], old[key]))) {
    errors.forbidden("spec", ONLY_MUTABLE_FIELDS);
  }
  return errors.list;
};

function validateStrategy(
  { type = "", rollingUpdate }: StatefulSetUpdateStrategy,
  allowsRecreate: boolean,
  errors: FieldErrors,
): void {
  const field = "spec.updateStrategy.rollingUpdate";
  const { partition = 0, maxUnavailable } = rollingUpdate ?? {};
  const shown = rollingUpdate && { partition, maxUnavailable };
  if (type === "RollingUpdate") {
    errors.nonNegative(rollingUpdate, "partition", field);
    if (maxUnavailable === undefined) return;
    errors.intOrPercent(`${field}.maxUnavailable`, maxUnavailable);
    if (isZeroAmount(maxUnavailable))
      errors.invalid(`${field}.maxUnavailable`, maxUnavailable, "cannot be 0");
    errors.notMoreThan100Percent(`${field}.maxUnavailable`, maxUnavailable);
  } else if (type === "OnDelete" || (type === "Recreate" && allowsRecreate)) {
    if (shown) errors.invalid(field, internalForm(shown), "only allowed for updateStrategy 'RollingUpdate'");
  } else {
    const types = allowsRecreate
      ? "'RollingUpdate', 'OnDelete', or 'Recreate'"
      : "'RollingUpdate' or 'OnDelete'";
    errors.invalid("spec.updateStrategy", internalForm({ type, rollingUpdate: shown }), `must be ${types}`);
  }
}

/**
 * Compat: older releases of Kubernetes checked only the labels and annotations of this template. If the
 * stored one is invalid, so does an update.
 */
function validateTemplate(
  spec: StatefulSetSpec,
  old: StatefulSetSpec | undefined,
  context: StrategyContext,
  errors: FieldErrors,
): void {
  const errorsOf = (one: StatefulSetSpec): FieldError[] =>
    collectErrors(() => {
      const found = new FieldErrors();
      validatePodTemplate(effectiveTemplate(one), "spec.template", found, context, old?.template);
      return found.list;
    });
  const found = errorsOf(spec);
  if (found.length === 0) return;
  if (!old || errorsOf(old).length === 0) errors.addAll(found);
  else errors.addAll(found.filter(({ field }) => /^spec\.template\.(labels|annotations)/.test(field)));
}

/** The controller sets hostname and subdomain, and a claim template replaces a volume of the same name. */
function effectiveTemplate({ template, volumeClaimTemplates = [] }: StatefulSetSpec): PodTemplateSpec {
  const { hostname: _hostname, subdomain: _subdomain, volumes = [], ...podSpec } = template.spec;
  const claims = new Set(volumeClaimTemplates.map(({ metadata }) => metadata.name ?? ""));
  const claimVolumes = [...claims].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const others = volumes.filter(({ name }) => !claims.has(name));
  return { ...template, spec: { ...podSpec, volumes: [...claimVolumes, ...others] } };
}

/** No counter is negative or exceeds its total. */
export const validateStatefulSetStatus = counterValidator<StatefulSetStatus>({
  counters: [
    "replicas",
    "readyReplicas",
    "currentReplicas",
    "updatedReplicas",
    "availableReplicas",
    "observedGeneration",
    "collisionCount",
  ],
  withinReplicas: ["readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas"],
  readyName: "status.readyReplicas",
});
