/** Defaults of batch/v1. */
import { type Defaulters, fillNil, fillZero } from "@quorate/schema";
import type { CronJob, Job } from "@quorate/schema/api/batch/v1";

/**
 * Compat: the labels of Jobs that took them from their template. In kube-apiserver both are then one map, so
 * the Job also gets the labels that are generated for its pods.
 */
export const INHERITED_LABELS = new WeakSet<object>();

const INT32_MAX = 2_147_483_647;

function job({ metadata, spec }: Job): void {
  if (spec.parallelism === undefined) fillNil(spec, "completions", 1);
  fillNil(spec, "parallelism", 1);
  fillNil(spec, "backoffLimit", spec.backoffLimitPerIndex === undefined ? 6 : INT32_MAX);
  const { labels } = spec.template.metadata;
  if (labels && Object.keys(metadata.labels ?? {}).length === 0) {
    metadata.labels = { ...labels };
    INHERITED_LABELS.add(metadata.labels);
  }
  fillNil(spec, "completionMode", "NonIndexed");
  fillNil(spec, "suspend", false);
  fillNil(spec, "podReplacementPolicy", spec.podFailurePolicy ? "Failed" : "TerminatingOrFailed");
  fillNil(spec, "manualSelector", false);
}

function cronJob({ spec }: CronJob): void {
  fillZero(spec, "concurrencyPolicy", "Allow");
  fillNil(spec, "suspend", false);
  fillNil(spec, "successfulJobsHistoryLimit", 3);
  fillNil(spec, "failedJobsHistoryLimit", 1);
}

/** Defaulters of batch, by model. */
export const batchDefaults: Defaulters = {
  "io.k8s.api.batch.v1.Job": job,
  "io.k8s.api.batch.v1.CronJob": cronJob,
  "io.k8s.api.batch.v1.PodFailurePolicyOnPodConditionsPattern": (pattern) =>
    fillZero(pattern, "status", "True"),
};
