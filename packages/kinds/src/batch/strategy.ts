/**
 * Strategy of Jobs: unless manualSelector is set, the selector and the pod labels (and the labels of a Job
 * without any) are generated from its name and uid.
 */
import type { KindRules } from "@quorate/schema";
import type { Job, JobSpec } from "@quorate/schema/api/batch/v1";
import { INHERITED_LABELS } from "./defaults.ts";

/** The label that the generated selector requires. */
const CONTROLLER_UID = "batch.kubernetes.io/controller-uid";

/** The labels that tie pods to their Job, under their legacy and their current names. */
export function generatedLabels({ metadata: { name = "", uid = "" } }: Job): Record<string, string> {
  return {
    "controller-uid": uid,
    "job-name": name,
    [CONTROLLER_UID]: uid,
    "batch.kubernetes.io/job-name": name,
  };
}

/** Compat: an empty list comes back as null. */
export function storeEmptyAsNull({ podFailurePolicy }: JobSpec): void {
  if (podFailurePolicy?.rules?.length === 0) podFailurePolicy.rules = null;
}

/** Compat: batch/v1 orphans the pods of a deleted Job by default. */
export const jobStrategy: KindRules<Job> = {
  generationOf: ["spec"],
  defaultPropagation: "Orphan",

  prepareUpdate: ({ spec }) => storeEmptyAsNull(spec),

  prepareCreate(job) {
    const { metadata, spec } = job;
    storeEmptyAsNull(spec);
    if (spec.manualSelector) return;
    const labels = { ...generatedLabels(job), ...spec.template.metadata.labels };
    spec.template.metadata.labels = labels;
    // Compat: kube-apiserver's decoder copies them from the template whenever a Job without labels is read.
    if (Object.keys(metadata.labels ?? {}).length === 0) metadata.labels = { ...labels };
    else if (INHERITED_LABELS.has(metadata.labels!)) metadata.labels = { ...labels, ...metadata.labels };
    const matchLabels = { [CONTROLLER_UID]: metadata.uid ?? "", ...spec.selector?.matchLabels };
    spec.selector = { ...spec.selector, matchLabels };
  },
};
