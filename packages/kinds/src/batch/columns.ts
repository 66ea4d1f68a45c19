/** Printer columns of Jobs and CronJobs. */

import {
  ageOf,
  fieldOf,
  hasField,
  humanDuration,
  type KubernetesObject,
  listIn,
  numberIn,
  objectIn,
  parseTime,
  stringIn,
} from "@quorate/object";
import { ageCell, type CellPrinter, containerCells, hasTrueCondition, nameOf } from "../generic/columns.ts";
import { podSpecOf, selectorText } from "../generic/workload/columns.ts";

/** The cells of a Job, in the order of its columns. */
export const jobCells: CellPrinter = (object, nowMs) => [
  nameOf(object),
  jobStatus(object),
  jobCompletions(object),
  jobDuration(object, nowMs),
  ageCell(object, nowMs),
  ...containerCells(podSpecOf(objectIn(object.spec, "template"))),
  selectorText(object.spec),
];

function jobStatus(job: KubernetesObject): string {
  if (hasTrueCondition(job, "Complete")) return "Complete";
  if (hasTrueCondition(job, "Failed")) return "Failed";
  if (job.metadata.deletionTimestamp) return "Terminating";
  for (const type of ["Suspended", "FailureTarget", "SuccessCriteriaMet"]) {
    if (hasTrueCondition(job, type)) return type;
  }
  return "Running";
}

function jobCompletions(job: KubernetesObject): string {
  const succeeded = numberIn(job.status, "succeeded");
  if (hasField(job.spec, "completions")) return `${succeeded}/${numberIn(job.spec, "completions")}`;
  const parallelism = numberIn(job.spec, "parallelism");
  return parallelism > 1 ? `${succeeded}/1 of ${parallelism}` : `${succeeded}/1`;
}

function jobDuration(job: KubernetesObject, nowMs: number): string {
  const start = parseTime(stringIn(job.status, "startTime"));
  if (Number.isNaN(start)) return "";
  const end = parseTime(stringIn(job.status, "completionTime"));
  return humanDuration((Number.isNaN(end) ? nowMs : end) - start);
}

/** The cells of a CronJob, in the order of its columns. */
export const cronJobCells: CellPrinter = (object, nowMs) => {
  const { spec, status } = object;
  const jobSpec = objectIn(objectIn(spec, "jobTemplate"), "spec");
  const suspend = fieldOf(spec, "suspend");
  const last = stringIn(status, "lastScheduleTime");
  return [
    nameOf(object),
    stringIn(spec, "schedule"),
    hasField(spec, "timeZone") ? stringIn(spec, "timeZone") : "<none>",
    suspend === undefined ? "<unset>" : suspend === true ? "True" : "False",
    listIn(status, "active").length,
    last === "" ? "<none>" : ageOf(last, nowMs),
    ageCell(object, nowMs),
    ...containerCells(podSpecOf(objectIn(jobSpec, "template"))),
    selectorText(jobSpec),
  ];
};
