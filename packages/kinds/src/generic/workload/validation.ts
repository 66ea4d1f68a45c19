/** Validation of all kinds with a pod template. */

import { lookupTable } from "@quorate/base";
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
import { Findings } from "@quorate/schema";
import { validatePodTemplate } from "../../core/pod/validation/pod.ts";
import { isEmptySelector, type StatusValidator, validateLabelSelector } from "../validation.ts";

/** kube-apiserver's message for a template that the selector does not select. */
export const SELECTOR_MISMATCH = "`selector` does not match template `labels`";

/** The selector is there, asks for something, and selects what the template makes. */
export function validateSelector(spec: JsonObject, kind: string, findings: Findings): void {
  const field = "spec.selector";
  if (!hasField(spec, "selector")) {
    findings.required(field);
    return;
  }
  const selector = objectIn(spec, "selector");
  validateLabelSelector(selector, field, findings);
  if (isEmptySelector(selector)) findings.invalid(field, selector, `empty selector is invalid for ${kind}`);
}

/** Validates a workload's pod template, and that the selector matches its labels. */
export function validateTemplate(spec: JsonObject, kind: string, findings: Findings): void {
  const template = objectIn(spec, "template");
  const labels = stringMapIn(objectIn(template, "metadata"), "labels");
  const field = "spec.template";
  const selector = objectIn(spec, "selector");
  // Compat: a selector that is missing matches nothing, one that is empty was found out before.
  const isMissing = !hasField(spec, "selector");
  const isReadable = isMissing || isReadableSelector(selector);
  const unreadable = UNREADABLE[kind];
  if (!isReadable && unreadable !== undefined) findings.invalid("spec.selector", selector, unreadable);
  if (isMissing || (isReadable && !isEmptySelector(selector) && !matches(selector, labels))) {
    const found = Object.keys(labels).length === 0 ? null : labels;
    findings.invalid(`${field}.metadata.labels`, found, SELECTOR_MISMATCH);
  }
  validatePodTemplate(template, field, findings);
  validateAlwaysRestarts(template, kind, findings);
}

/** Compat: what is said of a selector that can't be read, beside what is wrong in it. */
const UNREADABLE: Readonly<Record<string, string>> = lookupTable({
  ReplicaSet: "invalid label selector",
  StatefulSet: "",
});

function isReadableSelector(selector: JsonObject): boolean {
  const findings = new Findings();
  validateLabelSelector(selector, "", findings);
  return findings.list.length === 0;
}

/** A selector with a bad operator has been found out before. */
export function matches(selector: JsonObject, labels: Readonly<Record<string, string>>): boolean {
  try {
    return labelSelectorFrom(selector as LabelSelectorSpec).matches(labels);
  } catch {
    return true;
  }
}

/** The pods of a long-running workload have restartPolicy Always and no deadline. */
export function validateAlwaysRestarts(template: JsonObject, kind: string, findings: Findings): void {
  const podSpec = objectIn(template, "spec");
  const field = "spec.template.spec";
  if (stringIn(podSpec, "restartPolicy") !== "Always") {
    findings.notSupported(`${field}.restartPolicy`, stringIn(podSpec, "restartPolicy"), ["Always"]);
  }
  if (hasField(podSpec, "activeDeadlineSeconds")) {
    findings.forbidden(`${field}.activeDeadlineSeconds`, `activeDeadlineSeconds in ${kind} is not Supported`);
  }
}

/** The numbers of a workload's status that can't exceed another one, with the words for it. */
type CountBounds = readonly (readonly [key: string, other: string, text: string])[];

/** kube-apiserver's message for a count above status.replicas. */
export const EXCEEDS_REPLICAS = "cannot be greater than status.replicas";
/** Only ready replicas can be available. */
export const AVAILABLE_WITHIN_READY: CountBounds[number] = [
  "availableReplicas",
  "readyReplicas",
  "cannot be greater than readyReplicas",
];

/** No count is negative, none exceeds what it is a part of, and collisions only add up. */
export function statusCountsValidator(keys: readonly string[], bounds: CountBounds): StatusValidator {
  return (next, current) => {
    const findings = new Findings();
    const { status } = next;
    for (const key of keys) findings.nonNegative(status, key, "status");
    for (const [key, other, text] of bounds) {
      const count = numberIn(status, key);
      if (count > numberIn(status, other)) findings.invalid(`status.${key}`, count, text);
    }
    const collisions = numberIn(status, "collisionCount");
    if (
      hasField(current.status, "collisionCount") &&
      collisions < numberIn(current.status, "collisionCount")
    ) {
      findings.invalid("status.collisionCount", collisions, "cannot be decremented");
    }
    return findings.list;
  };
}
/** Replication controllers have no pods that end. */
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
