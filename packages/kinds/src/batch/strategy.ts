/**
 * Strategy of Jobs: unless manualSelector is set, the selector and the pod labels (and the labels of a Job
 * without any) are generated from its name and uid.
 */

import { isTrueIn, objectIn, stringMapIn } from "@quorate/object";
import type { KindRules } from "@quorate/schema";
import { ownPart } from "../generic/strategy.ts";

const NAME_LABELS = ["job-name", "batch.kubernetes.io/job-name"] as const;
const UID_LABELS = ["controller-uid", "batch.kubernetes.io/controller-uid"] as const;
/** The label that the generated selector requires. */
const CONTROLLER_UID_LABEL = "batch.kubernetes.io/controller-uid";

export const jobStrategy: KindRules = {
  generationOf: ["spec"],
  /** Compat: batch/v1 orphans the pods of a deleted Job by default. */
  defaultPropagation: "Orphan",

  prepareCreate(job) {
    const spec = ownPart(job, "spec");
    if (isTrueIn(spec, "manualSelector")) return;
    const { name = "", uid = "" } = job.metadata;
    const template = objectIn(spec, "template");
    const metadata = objectIn(template, "metadata");
    const labels = { ...stringMapIn(metadata, "labels") };
    for (const label of NAME_LABELS) labels[label] ??= name;
    for (const label of UID_LABELS) labels[label] ??= uid;
    spec.template = { ...template, metadata: { ...metadata, labels } };
    // Compat: kube-apiserver's decoder copies them from the template whenever a job without labels is read.
    if (Object.keys(job.metadata.labels ?? {}).length === 0) job.metadata.labels = { ...labels };
    const selector = objectIn(spec, "selector");
    const matchLabels = { ...stringMapIn(selector, "matchLabels") };
    matchLabels[CONTROLLER_UID_LABEL] ??= uid;
    spec.selector = { ...selector, matchLabels };
  },
};
