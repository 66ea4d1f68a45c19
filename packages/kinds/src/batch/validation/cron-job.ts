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
import { Findings } from "@quorate/schema";
import { validateJobSpec } from "./job.ts";
import { isTimeZone } from "./time-zone.ts";

const NAME_MAX = 52;

export function validateCronJob(object: KubernetesObject): FieldError[] {
  const findings = new Findings();
  validateCronSpec(object.spec ?? {}, undefined, findings);
  const { name = "" } = object.metadata;
  if (name.length > NAME_MAX) {
    findings.invalid("metadata.name", name, `must be no more than ${NAME_MAX} characters`);
  }
  return findings.list;
}

export function validateCronJobUpdate(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const findings = new Findings();
  validateCronSpec(next.spec ?? {}, current.spec, findings);
  return findings.list;
}

function validateCronSpec(spec: JsonObject, old: JsonObject | undefined, findings: Findings): void {
  const schedule = stringIn(spec, "schedule");
  if (schedule === "") findings.required("spec.schedule");
  else {
    const parsed = parseCronSchedule(schedule.replace(/^(CRON_)?TZ=\S*\s*/, ""));
    if (typeof parsed === "string") findings.invalid("spec.schedule", schedule, parsed);
    if (schedule.includes("TZ") && !stringIn(old, "schedule").includes("TZ")) {
      const text = "cannot use TZ or CRON_TZ in schedule, use timeZone field instead";
      findings.invalid("spec.schedule", schedule, text);
    }
  }
  findings.nonNegative(spec, "startingDeadlineSeconds", "spec");
  if (hasField(spec, "timeZone") && spec.timeZone !== old?.timeZone) {
    validateTimeZone(stringIn(spec, "timeZone"), findings);
  }
  findings.oneOf(spec, "concurrencyPolicy", "spec", ["Allow", "Forbid", "Replace"]);
  const jobSpec = objectIn(objectIn(spec, "jobTemplate"), "spec");
  validateJobSpec(jobSpec, "spec.jobTemplate.spec", findings, false);
  if (hasField(jobSpec, "selector")) {
    const text = "`selector` will be auto-generated";
    findings.invalid("spec.jobTemplate.spec.selector", objectIn(jobSpec, "selector"), text);
  }
  if (isTrueIn(jobSpec, "manualSelector")) {
    findings.notSupported("spec.jobTemplate.spec.manualSelector", true, ["nil", "false"]);
  }
  findings.nonNegative(spec, "successfulJobsHistoryLimit", "spec");
  findings.nonNegative(spec, "failedJobsHistoryLimit", "spec");
}

function validateTimeZone(zone: string, findings: Findings): void {
  const field = "spec.timeZone";
  if (zone === "") findings.invalid(field, zone, "timeZone must be nil or non-empty string");
  else if (zone.toLowerCase() === "local") {
    const text = "timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones";
    findings.invalid(field, zone, text);
  } else if (!isTimeZone(zone)) findings.invalid(field, zone, `unknown time zone ${zone}`);
}
