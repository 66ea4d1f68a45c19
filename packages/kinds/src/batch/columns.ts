/** Printer columns of Jobs and CronJobs. */
import { ageOf, formatLabelSelector, humanDuration, parseTime } from "@quorate/object";
import type { CronJob, Job } from "@quorate/schema/api/batch/v1";
import { ageCell, type CellPrinter, hasTrueCondition, nameOf } from "../generic/columns.ts";
import { templateCells } from "../generic/workload/columns.ts";

/** The cells of a Job, in the order of its columns. */
export const jobCells: CellPrinter<Job> = (job, nowMs) => [
  nameOf(job),
  jobStatus(job),
  jobCompletions(job),
  jobDuration(job, nowMs),
  ageCell(job, nowMs),
  ...templateCells(job.spec.template),
  formatLabelSelector(job.spec.selector),
];

function jobStatus(job: Job): string {
  if (hasTrueCondition(job, "Complete")) return "Complete";
  if (hasTrueCondition(job, "Failed")) return "Failed";
  if (job.metadata.deletionTimestamp) return "Terminating";
  return (
    ["Suspended", "FailureTarget", "SuccessCriteriaMet"].find((type) => hasTrueCondition(job, type)) ??
    "Running"
  );
}

function jobCompletions({ spec: { completions, parallelism = 0 }, status: { succeeded = 0 } }: Job): string {
  if (completions !== undefined) return `${succeeded}/${completions}`;
  return parallelism > 1 ? `${succeeded}/1 of ${parallelism}` : `${succeeded}/1`;
}

function jobDuration({ status: { startTime, completionTime } }: Job, nowMs: number): string {
  if (!startTime) return "";
  return humanDuration((completionTime ? parseTime(completionTime) : nowMs) - parseTime(startTime));
}

/** The cells of a CronJob, in the order of its columns. */
export const cronJobCells: CellPrinter<CronJob> = (cronJob, nowMs) => {
  const { spec, status } = cronJob;
  return [
    nameOf(cronJob),
    spec.schedule,
    spec.timeZone ?? "<none>",
    spec.suspend ? "True" : "False",
    status.active?.length ?? 0,
    status.lastScheduleTime ? ageOf(status.lastScheduleTime, nowMs) : "<none>",
    ageCell(cronJob, nowMs),
    ...templateCells(spec.jobTemplate.spec.template),
    formatLabelSelector(spec.jobTemplate.spec.selector),
  ];
};
