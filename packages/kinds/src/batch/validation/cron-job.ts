/** Validation of CronJobs. */
import {
  type FieldError,
  hasField,
  isTrueIn,
  type JsonObject,
  type KubernetesObject,
  objectIn,
  parseCronSchedule,
  stringIn,
} from "@quorate/object";
import { FieldErrors } from "@quorate/schema";
import { validateJobSpec } from "./job.ts";
import { isTimeZone } from "./time-zone.ts";

const NAME_MAX = 52;

export function validateCronJob(object: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateCronSpec(object.spec ?? {}, undefined, errors);
  const { name = "" } = object.metadata;
  if (name.length > NAME_MAX) {
    errors.invalid("metadata.name", name, `must be no more than ${NAME_MAX} characters`);
  }
  return errors.list;
}

export function validateCronJobUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  validateCronSpec(next.spec ?? {}, current.spec, errors);
  return errors.list;
}

function validateCronSpec(spec: JsonObject, old: JsonObject | undefined, errors: FieldErrors): void {
  const schedule = stringIn(spec, "schedule");
  if (schedule === "") errors.required("spec.schedule");
  else {
    const parsed = parseCronSchedule(schedule.replace(/^(CRON_)?TZ=\S*\s*/, ""));
    if (typeof parsed === "string") errors.invalid("spec.schedule", schedule, parsed);
    if (schedule.includes("TZ") && !stringIn(old, "schedule").includes("TZ")) {
      const text = "cannot use TZ or CRON_TZ in schedule, use timeZone field instead";
      errors.invalid("spec.schedule", schedule, text);
    }
  }
  errors.nonNegative(spec, "startingDeadlineSeconds", "spec");
  if (hasField(spec, "timeZone") && spec.timeZone !== old?.timeZone) {
    validateTimeZone(stringIn(spec, "timeZone"), errors);
  }
  errors.oneOf(spec, "concurrencyPolicy", "spec", ["Allow", "Forbid", "Replace"]);
  const jobSpec = objectIn(objectIn(spec, "jobTemplate"), "spec");
  validateJobSpec(jobSpec, "spec.jobTemplate.spec", errors, false);
  if (hasField(jobSpec, "selector")) {
    const text = "`selector` will be auto-generated";
    errors.invalid("spec.jobTemplate.spec.selector", objectIn(jobSpec, "selector"), text);
  }
  if (isTrueIn(jobSpec, "manualSelector")) {
    errors.notSupported("spec.jobTemplate.spec.manualSelector", true, ["nil", "false"]);
  }
  errors.nonNegative(spec, "successfulJobsHistoryLimit", "spec");
  errors.nonNegative(spec, "failedJobsHistoryLimit", "spec");
}

function validateTimeZone(zone: string, errors: FieldErrors): void {
  const field = "spec.timeZone";
  if (zone === "") errors.invalid(field, zone, "timeZone must be nil or non-empty string");
  else if (zone.toLowerCase() === "local") {
    const text = "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones";
    errors.invalid(field, zone, text);
  } else if (!isTimeZone(zone)) errors.invalid(field, zone, `unknown time zone ${zone}`);
}
