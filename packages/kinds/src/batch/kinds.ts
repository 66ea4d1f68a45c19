/** The kinds of the batch API group. */
import type { ApiGroup } from "../api-group.ts";
import { WORKLOAD_COLUMNS } from "../generic/workload/columns.ts";
import { workloadWarnings } from "../generic/workload/warnings.ts";
import { cronJobCells, jobCells } from "./columns.ts";
import { batchDefaults } from "./defaults.ts";
import { jobStrategy } from "./strategy.ts";
import { validateCronJob, validateCronJobUpdate } from "./validation/cron-job.ts";
import { validateJob, validateJobUpdate } from "./validation/job.ts";
import { validateJobStatus } from "./validation/job-status.ts";
import { cronJobWarnings } from "./warnings.ts";

/** The rules, columns and defaults of each kind. */
export const batchGroup: ApiGroup = {
  name: "batch",
  kinds: {
    CronJob: {
      generationOf: ["spec"],
      validate: validateCronJob,
      validateUpdate: validateCronJobUpdate,
      warnings: cronJobWarnings,
      columns: `Name/name Schedule Timezone Suspend:boolean Active:integer Last_Schedule Age ${WORKLOAD_COLUMNS}`,
      cells: cronJobCells,
    },
    Job: {
      ...jobStrategy,
      validate: validateJob,
      validateUpdate: validateJobUpdate,
      validateStatus: validateJobStatus,
      warnings: workloadWarnings,
      columns: `Name/name Status Completions Duration Age ${WORKLOAD_COLUMNS}`,
      cells: jobCells,
    },
  },
  defaults: batchDefaults,
};
