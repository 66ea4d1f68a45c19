/** Warnings of Jobs and CronJobs. */

import { objectIn, stringIn } from "@quorate/object";
import type { Warnings } from "../generic/warnings.ts";
import { templateWarnings } from "../generic/workload/warnings.ts";

const jobTemplate = templateWarnings(
  (object) => objectIn(objectIn(objectIn(object.spec, "jobTemplate"), "spec"), "template"),
  "spec.jobTemplate.spec.template.",
);

/** Warnings of the pod template and, on update, of a time zone in the schedule. */
export const cronJobWarnings: Warnings = (object, current, context) => {
  const found = jobTemplate(object, current, context);
  if (current && stringIn(object.spec, "schedule").includes("TZ")) {
    found.push(
      "cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, see " +
        "https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details",
    );
  }
  return found;
};
