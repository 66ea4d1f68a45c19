/** cronjob-controller: creates a Job each time that a schedule is due. */
import type { Log } from "@quorate/base";
import { ApiError } from "@quorate/client";
import {
  formatTime,
  hasField,
  isTrueIn,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { lastDueMs } from "./cron-times.ts";
import { hasCondition, type ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";
import { referenceTo } from "./pods-of-template.ts";

const MINUTE_MS = 60_000;
const SCHEDULED = "batch.kubernetes.io/cronjob-scheduled-timestamp";

/** The controller; it runs until it is stopped. */
export function cronJobController(cronJobs: ObjectCache, jobs: ObjectCache, log: Log): OwnerController {
  return new OwnerController({
    name: "cronjob-controller",
    kind: "CronJob",
    log,
    owners: cronJobs,
    owned: [jobs],
    sync: (cronJob) => sync(cronJob, cronJobs, jobs),
  });
}

async function sync(cronJob: KubernetesObject, cronJobs: ObjectCache, jobs: ObjectCache): Promise<number> {
  const { spec, status, metadata } = cronJob;
  const own = jobs.ownedBy(metadata.uid!);
  const done = own.filter((job) => hasCondition(job, "Complete"));
  const failed = own.filter((job) => hasCondition(job, "Failed"));
  let active = own.filter((job) => !done.includes(job) && !failed.includes(job));
  await forget(done, numberIn(spec, "successfulJobsHistoryLimit"), jobs);
  await forget(failed, numberIn(spec, "failedJobsHistoryLimit"), jobs);

  const nowMs = Date.now();
  let lastScheduleTime = stringIn(status, "lastScheduleTime");
  const sinceMs = Date.parse(lastScheduleTime || metadata.creationTimestamp!);
  const dueMs = lastDueMs(stringIn(spec, "schedule"), stringIn(spec, "timeZone"), sinceMs, nowMs);
  const policy = stringIn(spec, "concurrencyPolicy");
  const lateMs = hasField(spec, "startingDeadlineSeconds")
    ? 1000 * numberIn(spec, "startingDeadlineSeconds")
    : Number.POSITIVE_INFINITY;
  const isWanted = dueMs !== undefined && nowMs - dueMs <= lateMs && !isTrueIn(spec, "suspend");
  if (isWanted && !(policy === "Forbid" && active.length > 0)) {
    if (policy === "Replace") {
      await Promise.all(active.map((job) => jobs.delete(job)));
      active = [];
    }
    const job = await createJob(cronJob, dueMs, jobs);
    if (job !== undefined) active.push(job);
    lastScheduleTime = formatTime(dueMs);
  }
  const ends = done.map((job) => stringIn(job.status, "completionTime")).sort();
  const lastSuccessfulTime = ends.at(-1) ?? stringIn(status, "lastSuccessfulTime");
  const isUpToDate =
    lastScheduleTime === stringIn(status, "lastScheduleTime") &&
    lastSuccessfulTime === stringIn(status, "lastSuccessfulTime") &&
    namesOf(objectsIn(status, "active")) === namesOf(active.map((job) => ({ name: job.metadata.name! })));
  if (!isUpToDate) {
    await cronJobs.patchStatus(cronJob, {
      active: active.map(({ metadata: { name, namespace, uid } }) => ({
        apiVersion: "batch/v1",
        kind: "Job",
        name,
        namespace,
        uid,
      })),
      ...(lastScheduleTime !== "" && { lastScheduleTime }),
      ...(lastSuccessfulTime !== "" && { lastSuccessfulTime }),
    });
  }
  return MINUTE_MS - (Date.now() % MINUTE_MS);
}

function namesOf(references: readonly object[]): string {
  return references
    .map((one) => stringIn(one, "name"))
    .sort()
    .join();
}

/** Enforces the history limit: deletes the oldest Jobs. */
async function forget(ended: readonly KubernetesObject[], kept: number, jobs: ObjectCache): Promise<void> {
  const startOf = ({ status }: KubernetesObject) => stringIn(status, "startTime");
  const oldest = [...ended].sort((a, b) => (startOf(a) < startOf(b) ? -1 : 1));
  for (const job of oldest.slice(0, Math.max(ended.length - kept, 0))) await jobs.delete(job);
}

/** Undefined if the Job for this time already exists. */
async function createJob(
  cronJob: KubernetesObject,
  dueMs: number,
  jobs: ObjectCache,
): Promise<KubernetesObject | undefined> {
  const { name, namespace } = cronJob.metadata;
  const template = objectIn(cronJob.spec, "jobTemplate");
  const { labels, annotations } = objectIn(template, "metadata");
  const job = {
    kind: "Job",
    apiVersion: "batch/v1",
    metadata: {
      name: `${name}-${Math.floor(dueMs / MINUTE_MS)}`,
      namespace,
      ...(labels !== undefined && { labels }),
      annotations: { ...(annotations as object | undefined), [SCHEDULED]: formatTime(dueMs) },
      ownerReferences: [referenceTo(cronJob)],
    },
    spec: objectIn(template, "spec"),
  };
  try {
    return await jobs.create(job as unknown as KubernetesObject);
  } catch (error) {
    if (error instanceof ApiError && error.code === 409) return undefined;
    throw error;
  }
}
