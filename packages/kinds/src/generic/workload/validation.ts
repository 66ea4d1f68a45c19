/** Validation of all kinds with a pod template. */

import { lookupTable } from "@quorate/base";
import { DEFAULT_FEATURE_GATES } from "@quorate/base/feature-gates";
import {
  hasField,
  type JsonObject,
  type LabelSelectorSpec,
  labelSelectorFrom,
  numberIn,
  objectIn,
  stringIn,
  stringMapIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { PodTemplateSpec } from "@quorate/schema/api/core/v1";
import { validatePodTemplate } from "../../core/pod/validation/pod.ts";
import { isEmptySelector, type StatusValidator, validateLabelSelector } from "../validation.ts";

/** kube-apiserver's message for a template that the selector does not select. */
export const SELECTOR_MISMATCH = "`selector` does not match template `labels`";

/** The selector is set, valid and not empty. */
export function validateSelector(spec: JsonObject, kind: string, errors: FieldErrors): void {
  const field = "spec.selector";
  if (!hasField(spec, "selector")) {
    errors.required(field);
    return;
  }
  const selector = objectIn(spec, "selector");
  validateLabelSelector(selector, field, errors);
  if (isEmptySelector(selector)) errors.invalid(field, selector, `empty selector is invalid for ${kind}`);
}

/** Validates a workload's pod template, and that the selector matches its labels. */
export function validateTemplate(spec: JsonObject, kind: string, errors: FieldErrors): void {
  const template = objectIn(spec, "template");
  const labels = stringMapIn(objectIn(template, "metadata"), "labels");
  const field = "spec.template";
  const selector = objectIn(spec, "selector");
  // Compat: a missing selector matches nothing; an empty one has already been reported.
  const isMissing = !hasField(spec, "selector");
  const isReadable = isMissing || isReadableSelector(selector);
  const unreadable = UNREADABLE[kind];
  if (!isReadable && unreadable !== undefined) errors.invalid("spec.selector", selector, unreadable);
  if (isMissing || (isReadable && !isEmptySelector(selector) && !matches(selector, labels))) {
    const found = Object.keys(labels).length === 0 ? null : labels;
    errors.invalid(`${field}.metadata.labels`, found, SELECTOR_MISMATCH);
  }
  validatePodTemplate(template as PodTemplateSpec, field, errors, { gates: DEFAULT_FEATURE_GATES });
  validateAlwaysRestarts(template, kind, errors);
}

/** Compat: the additional message for a selector that can't be parsed. */
const UNREADABLE: Readonly<Record<string, string>> = lookupTable({
  ReplicaSet: "invalid label selector",
  StatefulSet: "",
});

function isReadableSelector(selector: JsonObject): boolean {
  const errors = new FieldErrors();
  validateLabelSelector(selector, "", errors);
  return errors.list.length === 0;
}

/** An invalid operator has already been reported. */
export function matches(selector: JsonObject, labels: Readonly<Record<string, string>>): boolean {
  try {
    return labelSelectorFrom(selector as LabelSelectorSpec).matches(labels);
  } catch {
    return true;
  }
}

/** The pods of a long-running workload have restartPolicy Always and no deadline. */
export function validateAlwaysRestarts(template: JsonObject, kind: string, errors: FieldErrors): void {
  const podSpec = objectIn(template, "spec");
  const field = "spec.template.spec";
  if (stringIn(podSpec, "restartPolicy") !== "Always") {
    errors.notSupported(`${field}.restartPolicy`, stringIn(podSpec, "restartPolicy"), ["Always"]);
  }
  if (hasField(podSpec, "activeDeadlineSeconds")) {
    errors.forbidden(`${field}.activeDeadlineSeconds`, `activeDeadlineSeconds in ${kind} is not Supported`);
  }
}

/** The counts of a workload's status that can't exceed another count, each with its message. */
type CountBounds = readonly (readonly [key: string, other: string, text: string])[];

/** kube-apiserver's message for a count above status.replicas. */
export const EXCEEDS_REPLICAS = "cannot be greater than status.replicas";
/** Only ready replicas can be available. */
export const AVAILABLE_WITHIN_READY: CountBounds[number] = [
  "availableReplicas",
  "readyReplicas",
  "cannot be greater than readyReplicas",
];

/** No count is negative or exceeds its bound, and collisionCount never decreases. */
export function statusCountsValidator(keys: readonly string[], bounds: CountBounds): StatusValidator {
  return (next, current) => {
    const errors = new FieldErrors();
    const { status } = next;
    for (const key of keys) errors.nonNegative(status, key, "status");
    for (const [key, other, text] of bounds) {
      const count = numberIn(status, key);
      if (count > numberIn(status, other)) errors.invalid(`status.${key}`, count, text);
    }
    const collisions = numberIn(status, "collisionCount");
    if (
      hasField(current.status, "collisionCount") &&
      collisions < numberIn(current.status, "collisionCount")
    ) {
      errors.invalid("status.collisionCount", collisions, "cannot be decremented");
    }
    return errors.list;
  };
}
/** Also used for ReplicationControllers, which have no terminatingReplicas. */
export const validateReplicaSetStatus = statusCountsValidator(
  [
    ...["replicas", "fullyLabeledReplicas", "readyReplicas", "availableReplicas", "observedGeneration"],
    "terminatingReplicas",
  ],
  [
    ["fullyLabeledReplicas", "replicas", EXCEEDS_REPLICAS],
    ["readyReplicas", "replicas", EXCEEDS_REPLICAS],
    ["availableReplicas", "replicas", EXCEEDS_REPLICAS],
    AVAILABLE_WITHIN_READY,
  ],
);
