/** Validation of CronJobs. */
import { parseCronSchedule } from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import type { CronJob, CronJobSpec } from "@quorate/schema/api/batch/v1";
import { validateDelegation } from "../../generic/workload/delegation.ts";
import type { WriteValidator } from "../../generic/workload/validation.ts";
import { validateJobSpec } from "./job-spec.ts";
import { isTimeZone } from "./time-zone.ts";

/** The controller appends 11 characters to make the name of a Job. */
const NAME_MAX = 52;
const TEMPLATE = "spec.jobTemplate.spec";

/** The name's length is checked on create, the time zone whenever it changes. */
export const validateCronJob: WriteValidator<CronJob> = ({ metadata, spec }, current, context) => {
  const errors = new FieldErrors(context.gates);
  validateSchedule(spec, current?.spec.schedule.includes("TZ") ?? false, errors);
  errors.nonNegative(spec, "startingDeadlineSeconds", "spec");
  if (spec.timeZone !== undefined && spec.timeZone !== current?.spec.timeZone)
    validateTimeZone(spec.timeZone, errors);
  errors.oneOf(spec, "concurrencyPolicy", "spec", ["Allow", "Forbid", "Replace"]);
  const job = spec.jobTemplate.spec;
  validateJobSpec(job, TEMPLATE, errors, { context, current: current?.spec.jobTemplate.spec });
  validateDelegation(spec.jobTemplate, current?.spec.jobTemplate, errors, "spec.jobTemplate.");
  if (job.selector) errors.invalid(`${TEMPLATE}.selector`, job.selector, "`selector` will be auto-generated");
  if (job.manualSelector) errors.notSupported(`${TEMPLATE}.manualSelector`, true, ["nil", "false"]);
  errors.nonNegative(spec, "successfulJobsHistoryLimit", "spec");
  errors.nonNegative(spec, "failedJobsHistoryLimit", "spec");
  const { name = "" } = metadata;
  if (!current && name.length > NAME_MAX) {
    errors.invalid("metadata.name", name, `must be no more than ${NAME_MAX} characters`);
  }
  return errors.list;
};

/** Only a CronJob that already has a time zone in its schedule (`hadZone`) may keep one there. */
function validateSchedule({ schedule, timeZone }: CronJobSpec, hadZone: boolean, errors: FieldErrors): void {
  const field = "spec.schedule";
  if (schedule === "") {
    errors.required(field);
    return;
  }
  const problem = scheduleProblem(schedule);
  if (problem !== undefined) errors.invalid(field, schedule, problem);
  if (!schedule.includes("TZ")) return;
  if (!hadZone) {
    errors.invalid(field, schedule, "cannot use TZ or CRON_TZ in schedule, use timeZone field instead");
  } else if (timeZone !== undefined) {
    errors.invalid(field, schedule, "cannot use both timeZone field and TZ or CRON_TZ in schedule");
  }
}

function scheduleProblem(schedule: string): string | undefined {
  const [prefix = "", zone = ""] = /^(?:CRON_)?TZ=([^ ]*)/.exec(schedule) ?? [];
  // Compat: kube-apiserver's parser panics on a zone without a schedule, and this is what it reports.
  if (prefix === schedule) return "invalid schedule format: runtime error: slice bounds out of range [:-1]";
  if (zone !== "" && zone !== "Local" && !isTimeZone(zone)) {
    return `provided bad location ${zone}: unknown time zone ${zone}`;
  }
  const parsed = parseCronSchedule(prefix === "" ? schedule : schedule.slice(prefix.length).trim());
  return typeof parsed === "string" ? parsed : undefined;
}

function validateTimeZone(zone: string, errors: FieldErrors): void {
  const field = "spec.timeZone";
  if (zone === "") {
    errors.invalid(field, zone, "timeZone must be nil or non-empty string");
    return;
  }
  if (zone.toLowerCase() === "local") {
    const detail = "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones";
    errors.invalid(field, zone, detail);
  }
  if (zone !== "Local" && !isTimeZone(zone)) errors.invalid(field, zone, `unknown time zone ${zone}`);
}
