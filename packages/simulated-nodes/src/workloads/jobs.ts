/** job-controller: runs pods until enough of them have succeeded. */
import type { Log } from "@quorate/base";
import {
  formatTime,
  hasField,
  isTrueIn,
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  stringIn,
} from "@quorate/object";
import { inBatches } from "./in-batches.ts";
import { failureAction, hasTooManyRestarts } from "./job-failures.ts";
import { completedIndexes, formatIndexes, freeIndexes, indexedPod, indexOf } from "./job-indexes.ts";
import { controllerUid, hasCondition, keyOf, type ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";
import { byDeletionOrder, isActive, isReady, podOf } from "./pods-of-template.ts";

/** The `managedBy` of Jobs that this controller runs. */
const MANAGERS = ["", "kubernetes.io/job-controller"];
const TRACKING_FINALIZER = "batch.kubernetes.io/job-tracking";
const BACK_OFF_LIMIT = 6;
/** The backoff after a failure, doubled each time. */
const FIRST_PAUSE_MS = 10_000;
const PAUSE_MS_MAX = 600_000;

/** The controller; it runs until it is stopped. */
export function jobController(jobs: ObjectCache, pods: ObjectCache, log: Log): { stop(): Promise<void> } {
  const shared = { name: "job-controller", log };
  const controllers = [
    new OwnerController({
      ...shared,
      kind: "Job",
      owners: jobs,
      owned: [pods],
      sync: (job) => sync(job, jobs, pods),
    }),
    new OwnerController({
      ...shared,
      kind: "Pod",
      owners: pods,
      owned: [],
      syncsDeleted: true,
      sync: (pod) => releaseTracked(pod, jobs, pods),
    }),
  ];
  return { stop: async () => void (await Promise.all(controllers.map((one) => one.stop()))) };
}

/** A kube-controller-manager that ran earlier may have left its finalizer, which nobody else removes. */
async function releaseTracked(
  pod: KubernetesObject,
  jobs: ObjectCache,
  pods: ObjectCache,
): Promise<undefined> {
  const { deletionTimestamp, finalizers = [], resourceVersion } = pod.metadata;
  if (deletionTimestamp === undefined || !finalizers.includes(TRACKING_FINALIZER)) return;
  if (!MANAGERS.includes(stringIn(jobs.findByUid(controllerUid(pod))?.spec, "managedBy"))) return;
  const kept = finalizers.filter((one) => one !== TRACKING_FINALIZER);
  await pods.patch(pod, { metadata: { resourceVersion, finalizers: kept } });
}

/** Why a Job ends. */
interface Outcome {
  readonly type: "Complete" | "Failed";
  readonly reason: string;
  readonly message: string;
}

const COMPLETE: Outcome = {
  type: "Complete",
  reason: "CompletionsReached",
  message: "Reached expected number of succeeded pods",
};
const LATE: Outcome = {
  type: "Failed",
  reason: "DeadlineExceeded",
  message: "Job was active longer than specified deadline",
};
const EXHAUSTED: Outcome = {
  type: "Failed",
  reason: "BackoffLimitExceeded",
  message: "Job has reached the specified backoff limit",
};
const SUSPENDED = { type: "Suspended", status: "True", reason: "JobSuspended", message: "Job suspended" };
const RESUMED = { type: "Suspended", status: "False", reason: "JobResumed", message: "Job resumed" };

function trueCondition({ status }: KubernetesObject, type: string): JsonObject | undefined {
  return objectsIn(status, "conditions").find((one) => one["type"] === type && one["status"] === "True");
}

/** ttl-after-finished-controller; returns the time until the Job is due. */
async function expire(
  job: KubernetesObject,
  end: JsonObject,
  jobs: ObjectCache,
): Promise<number | undefined> {
  if (!hasField(job.spec, "ttlSecondsAfterFinished")) return undefined;
  const dueMs =
    Date.parse(stringIn(end, "lastTransitionTime")) + 1000 * numberIn(job.spec, "ttlSecondsAfterFinished");
  if (dueMs > Date.now()) return Math.min(dueMs - Date.now(), PAUSE_MS_MAX);
  await jobs.delete(job);
  return undefined;
}

/** A failure that was announced stands, although the pods that caused it are deleted. */
function announcedFailure(job: KubernetesObject): Outcome | undefined {
  const target = trueCondition(job, "FailureTarget");
  return (
    target && { type: "Failed", reason: stringIn(target, "reason"), message: stringIn(target, "message") }
  );
}

function policyFailure(job: KubernetesObject, failed: readonly KubernetesObject[]): Outcome | undefined {
  const pod = failed.find((one) => failureAction(job, one) === "FailJob");
  return (
    pod && {
      type: "Failed",
      reason: "PodFailurePolicy",
      message: `Pod ${keyOf(pod)} failed and matches a FailJob rule`,
    }
  );
}

async function sync(
  job: KubernetesObject,
  jobs: ObjectCache,
  pods: ObjectCache,
): Promise<number | undefined> {
  const end = trueCondition(job, "Complete") ?? trueCondition(job, "Failed");
  if (end !== undefined) return expire(job, end, jobs);
  const { spec, status } = job;
  if (!MANAGERS.includes(stringIn(spec, "managedBy"))) return undefined;
  const own = pods.ownedBy(job.metadata.uid!);
  // A pod that was stopped by its deletion has neither done its work nor failed at it.
  const ended = (phase: string) =>
    own.filter(
      (pod) => stringIn(pod.status, "phase") === phase && pod.metadata.deletionTimestamp === undefined,
    );
  const active = own.filter(isActive);
  const counted = ended("Failed").filter((pod) => failureAction(job, pod) !== "Ignore");
  // Pods that were deleted since still count.
  const isIndexed = stringIn(spec, "completionMode") === "Indexed";
  const completed = isIndexed ? completedIndexes(job, ended("Succeeded")) : [];
  const succeeded = Math.max(
    (isIndexed ? completed : ended("Succeeded")).length,
    numberIn(status, "succeeded"),
  );
  let failed = Math.max(counted.length, numberIn(status, "failed"));
  const parallelism = hasField(spec, "parallelism") ? numberIn(spec, "parallelism") : 1;
  const completions = hasField(spec, "completions") ? numberIn(spec, "completions") : undefined;
  const limit = hasField(spec, "backoffLimit") ? numberIn(spec, "backoffLimit") : BACK_OFF_LIMIT;
  const isDone = completions === undefined ? succeeded > 0 && active.length === 0 : succeeded >= completions;
  const isSuspended = isTrueIn(spec, "suspend");
  const now = formatTime(Date.now());
  const startTime = stringIn(status, "startTime") || now;
  const deadlineMs = 1000 * numberIn(spec, "activeDeadlineSeconds");
  const isLate = !isSuspended && deadlineMs > 0 && Date.parse(startTime) + deadlineMs <= Date.now();
  const isExhausted = failed > limit || hasTooManyRestarts(active, limit);
  const outcome =
    announcedFailure(job) ??
    (isDone ? COMPLETE : policyFailure(job, counted)) ??
    (isLate ? LATE : isExhausted ? EXHAUSTED : undefined);

  let waitMs: number | undefined;
  let running = active;
  if (outcome === undefined && !isSuspended) {
    waitMs = pauseMs(ended("Failed"));
    const left = completions === undefined ? (succeeded > 0 ? 0 : parallelism) : completions - succeeded;
    const missing = waitMs > 0 ? 0 : Math.min(parallelism, left) - active.length;
    const indexes = freeIndexes(new Set([...completed, ...active.map(indexOf)]), missing);
    const template = objectIn(spec, "template");
    const made = await inBatches(indexes, (index) =>
      pods.create(isIndexed ? indexedPod(job, index) : podOf(job, template)),
    );
    const surplus = byDeletionOrder(active).slice(0, Math.max(active.length - parallelism, 0));
    await inBatches(surplus, (pod) => pods.delete(pod));
    const deleted = new Set(surplus);
    running = [...active.filter((pod) => !deleted.has(pod)), ...made];
    if (waitMs === 0) waitMs = deadlineMs > 0 ? Date.parse(startTime) + deadlineMs - Date.now() : undefined;
  } else if (outcome !== COMPLETE) {
    await inBatches(active, (pod) => pods.delete(pod));
    if (outcome !== undefined) failed += active.length;
    running = [];
  }
  const counts = { active: running.length, ready: running.filter(isReady).length, succeeded, failed };
  const condition = nextCondition(job, outcome, running.length === 0);
  const isUpToDate = Object.entries(counts).every(([name, value]) => numberIn(status, name) === value);
  if (isUpToDate && condition === undefined && (isSuspended || hasField(status, "startTime"))) return waitMs;
  await jobs.patchStatus(job, {
    ...counts,
    ...(isIndexed && { completedIndexes: formatIndexes(completed) }),
    // The deadline starts again when the Job is resumed.
    startTime: isSuspended && outcome === undefined ? null : startTime,
    ...(condition && { conditions: [{ ...condition, lastProbeTime: now, lastTransitionTime: now }] }),
    ...(condition?.type === "Complete" && { completionTime: now }),
  });
  return waitMs;
}

/** Compat: the interim condition precedes the terminal one, and a finished Job has no active pods. */
function nextCondition(job: KubernetesObject, outcome: Outcome | undefined, isIdle: boolean) {
  if (outcome === undefined) {
    const isSuspended = isTrueIn(job.spec, "suspend");
    if (isSuspended === hasCondition(job, "Suspended")) return undefined;
    return isSuspended ? SUSPENDED : RESUMED;
  }
  const interim = outcome === COMPLETE ? "SuccessCriteriaMet" : "FailureTarget";
  if (!hasCondition(job, interim)) return { ...outcome, type: interim, status: "True" };
  return isIdle ? { ...outcome, status: "True" } : undefined;
}

/** The remaining backoff since the last failure. */
function pauseMs(failed: readonly KubernetesObject[]): number {
  if (failed.length === 0) return 0;
  const ends = failed.flatMap(({ status }) =>
    objectsIn(status, "containerStatuses").map((one) =>
      Date.parse(stringIn(objectIn(objectIn(one, "state"), "terminated"), "finishedAt")),
    ),
  );
  const pause = Math.min(FIRST_PAUSE_MS * 2 ** (failed.length - 1), PAUSE_MS_MAX);
  return Math.max(Math.max(...ends.filter((ms) => !Number.isNaN(ms)), 0) + pause - Date.now(), 0);
}
