/** The kinds of the batch API group. */
import type { CronJob, Job } from "@quorate/schema/api/batch/v1";
import { type ApiGroup, defineKind } from "../api-group.ts";
import { onCreateAndUpdate } from "../generic/on-create-and-update.ts";
import { WORKLOAD_COLUMNS } from "../generic/workload/columns.ts";
import { JOB_DELEGATION, withDelegationKept } from "../generic/workload/delegation.ts";
import { cronJobCells, jobCells } from "./columns.ts";
import { batchDefaults } from "./defaults.ts";
import { jobStrategy, storeEmptyAsNull } from "./strategy.ts";
import { validateCronJob } from "./validation/cron-job.ts";
import { validateJob } from "./validation/job.ts";
import { validateJobStatus } from "./validation/job-status.ts";
import { cronJobWarnings, jobWarnings } from "./warnings.ts";

/** The rules, columns and defaults of each kind. */
export const batchGroup: ApiGroup = {
  name: "batch",
  kinds: {
    CronJob: defineKind<CronJob>({
      generationOf: ["spec"],
      prepareCreate: ({ spec }) => storeEmptyAsNull(spec.jobTemplate.spec),
      prepareUpdate: ({ spec }) => storeEmptyAsNull(spec.jobTemplate.spec),
      ...onCreateAndUpdate(validateCronJob),
      warnings: cronJobWarnings,
      columns: `Name/name Schedule Timezone Suspend:boolean Active:integer Last_Schedule Age ${WORKLOAD_COLUMNS}`,
      cells: cronJobCells,
    }),
    Job: defineKind<Job>({
      ...jobStrategy,
      ...onCreateAndUpdate(validateJob),
      validateStatus: withDelegationKept(validateJobStatus, JOB_DELEGATION),
      warnings: jobWarnings,
      columns: `Name/name Status Completions Duration Age ${WORKLOAD_COLUMNS}`,
      cells: jobCells,
    }),
  },
  defaults: batchDefaults,
};
