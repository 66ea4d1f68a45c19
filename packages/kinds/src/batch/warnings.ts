/** Warnings of Jobs and CronJobs. */
import type { CronJob, Job, JobSpec } from "@quorate/schema/api/batch/v1";
import { podSpecWarnings } from "../core/pod/warnings.ts";
import { isNewGeneration, podNameWarnings } from "../generic/workload/warnings.ts";
import { MANY_COMPLETIONS, PER_INDEX_MAX } from "./validation/job-spec.ts";

function jobSpecWarnings(spec: JobSpec, field: string): string[] {
  const { completionMode, completions = 0, parallelism = 0 } = spec;
  const found = podSpecWarnings(spec.template, `${field}.template.`);
  if (completionMode !== "Indexed" || completions <= MANY_COMPLETIONS || parallelism <= PER_INDEX_MAX)
    return found;
  return [
    `${field}: In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than ` +
      "10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail",
    ...found,
  ];
}

/** Warnings of the name and of a new or changed spec. */
export function jobWarnings(job: Job, current: Job | undefined): string[] {
  if (!isNewGeneration(job, current)) return [];
  return [...podNameWarnings(job, current), ...jobSpecWarnings(job.spec, "spec")];
}

/** As for a Job; an update also warns of a time zone in the schedule. */
export function cronJobWarnings(cronJob: CronJob, current: CronJob | undefined): string[] {
  const { jobTemplate, schedule } = cronJob.spec;
  const ofSpec = isNewGeneration(cronJob, current)
    ? jobSpecWarnings(jobTemplate.spec, "spec.jobTemplate.spec")
    : [];
  const found = [...podNameWarnings(cronJob, current), ...ofSpec];
  if (current && schedule.includes("TZ")) {
    found.push(
      "cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, see " +
        "https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details",
    );
  }
  return found;
}
