/** Validation of Deployments, ReplicaSets, StatefulSets, DaemonSets and ControllerRevisions. */
import {
  checkDns1123Label,
  type FieldError,
  fieldOf,
  hasField,
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import { validateClaimSpec } from "../core/persistent-volume/claim-spec-validation.ts";
import { isEmptySelector, validateLabelSelector } from "../generic/validation.ts";
import {
  AVAILABLE_WITHIN_READY,
  EXCEEDS_REPLICAS,
  statusCountsValidator,
  validateSelector,
  validateTemplate,
} from "../generic/workload/validation.ts";

/** 5 and "50%" -> 5 and 50: only used to compare with zero. */
function amountOf(value: unknown): number {
  if (typeof value === "number") return value;
  return typeof value === "string" ? Number.parseInt(value, 10) || 0 : 0;
}

export function validateDeployment(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  errors.nonNegative(spec, "replicas", "spec");
  validateSelector(spec, "deployment", errors);
  validateTemplate(spec, "ReplicaSet", errors);
  validateDeploymentStrategy(spec, errors);
  errors.nonNegative(spec, "minReadySeconds", "spec");
  errors.nonNegative(spec, "revisionHistoryLimit", "spec");
  if (hasField(spec, "progressDeadlineSeconds")) {
    errors.nonNegative(spec, "progressDeadlineSeconds", "spec");
    const seconds = numberIn(spec, "progressDeadlineSeconds");
    if (seconds <= numberIn(spec, "minReadySeconds")) {
      errors.invalid("spec.progressDeadlineSeconds", seconds, "must be greater than minReadySeconds");
    }
  }
  return errors.list;
}

function validateDeploymentStrategy(spec: JsonObject, errors: FieldErrors): void {
  const strategy = objectIn(spec, "strategy");
  const type = stringIn(strategy, "type");
  const field = "spec.strategy";
  if (type === "Recreate") {
    if (hasField(strategy, "rollingUpdate")) {
      errors.forbidden(`${field}.rollingUpdate`, "may not be specified when strategy `type` is 'Recreate'");
    }
  } else if (type === "RollingUpdate") {
    if (!hasField(strategy, "rollingUpdate")) {
      errors.required(`${field}.rollingUpdate`, "this should be defaulted and never be nil");
      return;
    }
    const update = objectIn(strategy, "rollingUpdate");
    const unavailable = fieldOf(update, "maxUnavailable");
    const surge = fieldOf(update, "maxSurge");
    errors.intOrPercent(`${field}.rollingUpdate.maxUnavailable`, unavailable);
    errors.intOrPercent(`${field}.rollingUpdate.maxSurge`, surge);
    if (amountOf(unavailable) === 0 && amountOf(surge) === 0) {
      const text = "may not be 0 when `maxSurge` is 0";
      errors.invalid(`${field}.rollingUpdate.maxUnavailable`, unavailable ?? 0, text);
    }
    errors.notMoreThan100Percent(`${field}.rollingUpdate.maxUnavailable`, unavailable);
  } else errors.notSupported(field, strategy, ["Recreate", "RollingUpdate"]);
}

/** Adds the error for a changed selector after all others. */
export function withImmutableSelector(
  validate: (object: KubernetesObject) => FieldError[],
): (next: KubernetesObject, current: KubernetesObject) => FieldError[] {
  return (next, current) => {
    const errors = new FieldErrors();
    errors.immutable(fieldOf(next.spec, "selector"), fieldOf(current.spec, "selector"), "spec.selector");
    return [...validate(next), ...errors.list];
  };
}

export function validateReplicaSet(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  errors.nonNegative(spec, "replicas", "spec");
  errors.nonNegative(spec, "minReadySeconds", "spec");
  validateSelector(spec, "deployment", errors);
  validateTemplate(spec, "ReplicaSet", errors);
  return errors.list;
}

export function validateDaemonSet(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  if (hasField(spec, "selector")) {
    validateLabelSelector(objectIn(spec, "selector"), "spec.selector", errors);
    if (isEmptySelector(objectIn(spec, "selector"))) {
      errors.invalid("spec.selector", objectIn(spec, "selector"), "empty selector is invalid for daemonset");
    }
  } else errors.required("spec.selector");
  validateTemplate(spec, "DaemonSet", errors);
  errors.nonNegative(spec, "minReadySeconds", "spec");
  validateDaemonStrategy(spec, errors);
  errors.nonNegative(spec, "revisionHistoryLimit", "spec");
  return errors.list;
}

function validateDaemonStrategy(spec: JsonObject, errors: FieldErrors): void {
  const strategy = objectIn(spec, "updateStrategy");
  const field = "spec.updateStrategy";
  const type = stringIn(strategy, "type");
  if (type === "OnDelete") return;
  if (type !== "RollingUpdate") {
    errors.notSupported(field, strategy, ["RollingUpdate", "OnDelete"]);
    return;
  }
  if (!hasField(strategy, "rollingUpdate")) {
    errors.required(`${field}.rollingUpdate`);
    return;
  }
  const update = objectIn(strategy, "rollingUpdate");
  const path = `${field}.rollingUpdate`;
  for (const key of ["maxUnavailable", "maxSurge"])
    errors.intOrPercent(`${path}.${key}`, fieldOf(update, key));
  for (const key of ["maxUnavailable", "maxSurge"]) {
    errors.notMoreThan100Percent(`${path}.${key}`, fieldOf(update, key));
  }
  const unavailable = amountOf(fieldOf(update, "maxUnavailable"));
  const surge = amountOf(fieldOf(update, "maxSurge"));
  if (unavailable !== 0 && surge !== 0) {
    const text = "may not be set when maxUnavailable is non-zero";
    errors.invalid(`${path}.maxSurge`, fieldOf(update, "maxSurge"), text);
  } else if (unavailable === 0 && surge === 0) {
    errors.required(`${path}.maxUnavailable`, "cannot be 0 when maxSurge is 0");
  }
}

export function validateStatefulSet(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  const spec = object.spec ?? {};
  validateStatefulSpec(spec, errors);
  objectsIn(spec, "volumeClaimTemplates").forEach((claim, index) => {
    validateClaimSpec(objectIn(claim, "spec"), `spec.volumeClaimTemplates[${index}].spec`, errors);
  });
  return errors.list;
}

function validateStatefulSpec(spec: JsonObject, errors: FieldErrors): void {
  const management = stringIn(spec, "podManagementPolicy");
  if (management === "") errors.required("spec.podManagementPolicy");
  else if (management !== "OrderedReady" && management !== "Parallel") {
    errors.invalid("spec.podManagementPolicy", management, "must be 'OrderedReady' or 'Parallel'");
  }
  validateStatefulStrategy(spec, errors);
  errors.nonNegative(spec, "replicas", "spec");
  errors.nonNegative(spec, "minReadySeconds", "spec");
  if (hasField(spec, "ordinals")) errors.nonNegative(objectIn(spec, "ordinals"), "start", "spec.ordinals");
  errors.optionalString(spec, "serviceName", "spec", checkDns1123Label);
  const retention = objectIn(spec, "persistentVolumeClaimRetentionPolicy");
  for (const key of ["whenDeleted", "whenScaled"]) {
    const at = "spec.persistentVolumeClaimRetentionPolicy";
    errors.oneOf(retention, key, at, ["Retain", "Delete"], { optional: true });
  }
  validateSelector(spec, "statefulset", errors);
  validateTemplate(withClaimVolumes(spec), "StatefulSet", errors);
}

function validateStatefulStrategy(spec: JsonObject, errors: FieldErrors): void {
  const strategy = objectIn(spec, "updateStrategy");
  const field = "spec.updateStrategy";
  const type = stringIn(strategy, "type");
  if (type === "") errors.required(field);
  else if (type === "OnDelete") {
    if (hasField(strategy, "rollingUpdate")) {
      const value = objectIn(strategy, "rollingUpdate");
      errors.invalid(`${field}.rollingUpdate`, value, "only allowed for updateStrategy 'RollingUpdate'");
    }
  } else if (type === "RollingUpdate") {
    const update = objectIn(strategy, "rollingUpdate");
    errors.nonNegative(update, "partition", `${field}.rollingUpdate`);
    if (hasField(update, "maxUnavailable")) {
      const path = `${field}.rollingUpdate.maxUnavailable`;
      const value = fieldOf(update, "maxUnavailable");
      errors.intOrPercent(path, value);
      if (amountOf(value) === 0) errors.invalid(path, value, "cannot be 0");
      errors.notMoreThan100Percent(path, value);
    }
  } else errors.invalid(field, strategy, "must be 'RollingUpdate' or 'OnDelete'");
}

/** Volume mounts may name the volumeClaimTemplates; a claim replaces a volume of the same name. */
function withClaimVolumes(spec: JsonObject): JsonObject {
  const claims = objectsIn(spec, "volumeClaimTemplates").map((claim) =>
    stringIn(objectIn(claim, "metadata"), "name"),
  );
  const template = objectIn(spec, "template");
  const podSpec = objectIn(template, "spec");
  const claimed = new Set(claims);
  const volumes = [
    ...claims.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })),
    ...objectsIn(podSpec, "volumes").filter((volume) => !claimed.has(stringIn(volume, "name"))),
  ];
  if (volumes.length === 0) return spec;
  return { ...spec, template: { ...template, spec: { ...podSpec, volumes } } };
}

const STATEFUL_FIXED = ["selector", "volumeClaimTemplates", "serviceName", "podManagementPolicy"];

/** The fields that identify the pods are immutable; existing claim templates are not validated again. */
export function validateStatefulSetUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateStatefulSpec(next.spec ?? {}, errors);
  for (const key of STATEFUL_FIXED) {
    errors.immutable(fieldOf(next.spec, key), fieldOf(current.spec, key), `spec.${key}`);
  }
  return errors.list;
}

function validateRevisionNumber(object: KubernetesObject, errors: FieldErrors): void {
  const revision = numberIn(object, "revision");
  if (revision < 0) errors.invalid("revision", revision, "must be greater than or equal to 0");
}

/** A revision is data, an object. */
export function validateControllerRevision(revision: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateRevisionNumber(revision, errors);
  const data = fieldOf(revision, "data");
  if (data === undefined || data === null) errors.required("data", "data is mandatory");
  else if (typeof data !== "object" || Array.isArray(data)) {
    errors.required("data", "data must be a valid JSON object");
  }
  return errors.list;
}

/** The data of a revision never changes. */
export function validateControllerRevisionUpdate(
  next: KubernetesObject,
  current: KubernetesObject,
): FieldError[] {
  const errors = new FieldErrors();
  validateRevisionNumber(next, errors);
  errors.immutable(fieldOf(next, "data"), fieldOf(current, "data"), "data");
  return errors.list;
}

/** No count is negative, and collisionCount never decreases. */
export const validateDaemonSetStatus = statusCountsValidator(
  [
    ...["currentNumberScheduled", "numberMisscheduled", "desiredNumberScheduled", "numberReady"],
    ...["observedGeneration", "updatedNumberScheduled", "numberAvailable", "numberUnavailable"],
    "collisionCount",
  ],
  [],
);
/** No count is negative or exceeds replicas, and collisionCount never decreases. */
export const validateStatefulSetStatus = statusCountsValidator(
  [
    ...["replicas", "readyReplicas", "currentReplicas", "updatedReplicas", "availableReplicas"],
    ...["observedGeneration", "collisionCount"],
  ],
  [
    ["readyReplicas", "replicas", EXCEEDS_REPLICAS],
    ["currentReplicas", "replicas", EXCEEDS_REPLICAS],
    ["updatedReplicas", "replicas", EXCEEDS_REPLICAS],
    ["availableReplicas", "replicas", EXCEEDS_REPLICAS],
    ["availableReplicas", "readyReplicas", "cannot be greater than status.readyReplicas"],
  ],
);
/** No count is negative or exceeds its total, and collisionCount never decreases. */
export const validateDeploymentStatus = statusCountsValidator(
  [
    ...["observedGeneration", "replicas", "updatedReplicas", "readyReplicas", "availableReplicas"],
    ...["unavailableReplicas", "terminatingReplicas", "collisionCount"],
  ],
  [
    ["updatedReplicas", "replicas", EXCEEDS_REPLICAS],
    ["readyReplicas", "replicas", EXCEEDS_REPLICAS],
    ["availableReplicas", "replicas", EXCEEDS_REPLICAS],
    AVAILABLE_WITHIN_READY,
  ],
);
