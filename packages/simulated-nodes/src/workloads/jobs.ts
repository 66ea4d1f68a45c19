/** job-controller: runs pods until enough of them have succeeded. */
import type { Log } from "@quorate/base";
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
import type { ObjectCache } from "./object-cache.ts";
import { OwnerController } from "./owner-controller.ts";
import { isActive, isReady, podOf } from "./pods-of-template.ts";

const INDEX = "batch.kubernetes.io/job-completion-index";
const BACK_OFF_LIMIT = 6;
/** The backoff after a failure, doubled each time. */
const FIRST_PAUSE_MS = 10_000;
const PAUSE_MS_MAX = 600_000;

/** The controller; it runs until it is stopped. */
export function jobController(jobs: ObjectCache, pods: ObjectCache, log: Log): OwnerController {
  return new OwnerController({
    name: "job-controller",
    kind: "Job",
    log,
    owners: jobs,
    owned: [pods],
    sync: (job) => sync(job, jobs, pods),
  });
}

function isOver({ status }: KubernetesObject): boolean {
  return objectsIn(status, "conditions").some(
    (one) => ["Complete", "Failed"].includes(stringIn(one, "type")) && stringIn(one, "status") === "True",
  );
}

async function sync(
  job: KubernetesObject,
  jobs: ObjectCache,
  pods: ObjectCache,
): Promise<number | undefined> {
  if (isOver(job)) return undefined;
  const { spec, status } = job;
  const own = pods.ownedBy(job.metadata.uid!);
  const ended = (phase: string) => own.filter((pod) => stringIn(pod.status, "phase") === phase);
  const active = own.filter(isActive);
  // Pods that were deleted since still count.
  const succeeded = Math.max(ended("Succeeded").length, numberIn(status, "succeeded"));
  const failed = Math.max(ended("Failed").length, numberIn(status, "failed"));
  const parallelism = hasField(spec, "parallelism") ? numberIn(spec, "parallelism") : 1;
  const completions = hasField(spec, "completions") ? numberIn(spec, "completions") : undefined;
  const limit = hasField(spec, "backoffLimit") ? numberIn(spec, "backoffLimit") : BACK_OFF_LIMIT;
  const isDone = completions === undefined ? succeeded > 0 && active.length === 0 : succeeded >= completions;
  const hasFailed = !isDone && failed > limit;
  const isSuspended = isTrueIn(spec, "suspend");
  const now = formatTime(Date.now());
  const startTime = stringIn(status, "startTime") || now;
  const deadlineMs = 1000 * numberIn(spec, "activeDeadlineSeconds");
  const isLate = !isDone && deadlineMs > 0 && Date.parse(startTime) + deadlineMs <= Date.now();

  let waitMs: number | undefined;
  let running = active;
  if (isDone || hasFailed || isLate || isSuspended) {
    if (!isDone) await Promise.all(active.map((pod) => pods.delete(pod)));
    running = isDone ? active : [];
  } else {
    waitMs = pauseMs(ended("Failed"));
    const left = completions === undefined ? (succeeded > 0 ? 0 : parallelism) : completions - succeeded;
    const missing = waitMs > 0 ? 0 : Math.min(parallelism, left) - active.length;
    const indexes = freeIndexes(job, own, missing);
    const template = objectIn(spec, "template");
    const made = await Promise.all(
      Array.from({ length: Math.max(missing, 0) }, (_, at) =>
        pods.create(podOf(job, template, indexed(job, indexes[at]))),
      ),
    );
    running = [...active, ...made];
    if (waitMs === 0) waitMs = deadlineMs > 0 ? Date.parse(startTime) + deadlineMs - Date.now() : undefined;
  }
  const counts = { active: running.length, ready: running.filter(isReady).length, succeeded, failed };
  const isUpToDate = Object.entries(counts).every(([name, value]) => numberIn(status, name) === value);
  const last = isDone
    ? { type: "Complete", reason: "CompletionsReached", message: "Reached expected number of succeeded pods" }
    : isLate
      ? {
          type: "Failed",
          reason: "DeadlineExceeded",
          message: "Job was active longer than specified deadline",
        }
      : hasFailed
        ? {
            type: "Failed",
            reason: "BackoffLimitExceeded",
            message: "Job has reached the specified backoff limit",
          }
        : undefined;
  if (isUpToDate && last === undefined && stringIn(status, "startTime") !== "") return waitMs;
  const condition = (type: string) => ({
    ...last,
    type,
    status: "True",
    lastProbeTime: now,
    lastTransitionTime: now,
  });
  const first = last && condition(isDone ? "SuccessCriteriaMet" : "FailureTarget");
  const isAnnounced =
    first && objectsIn(status, "conditions").some((one) => stringIn(one, "type") === first.type);
  // Compat: the interim condition precedes the terminal one, and a finished Job has no active pods.
  const isFinal = isAnnounced === true && running.length === 0;
  await jobs.patchStatus(job, {
    ...counts,
    ...(!isSuspended && { startTime }),
    ...(last && { conditions: [isFinal ? condition(last.type) : first] }),
    ...(isFinal && isDone && { completionTime: now }),
  });
  return waitMs;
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

function freeIndexes(job: KubernetesObject, own: readonly KubernetesObject[], count: number): number[] {
  if (stringIn(job.spec, "completionMode") !== "Indexed") return [];
  const taken = new Set(
    own
      .filter((pod) => isActive(pod) || stringIn(pod.status, "phase") === "Succeeded")
      .map(({ metadata }) => Number(metadata.annotations?.[INDEX])),
  );
  const free: number[] = [];
  for (let index = 0; free.length < count; index++) if (!taken.has(index)) free.push(index);
  return free;
}

function indexed(
  job: KubernetesObject,
  index: number | undefined,
): { [name: string]: string | { [name: string]: string } } {
  if (index === undefined) return {};
  const { template } = job.spec as { template?: { metadata?: { labels?: Record<string, string> } } };
  return {
    generateName: `${job.metadata.name}-${index}-`,
    annotations: { [INDEX]: String(index) },
    labels: { ...template?.metadata?.labels, [INDEX]: String(index) },
  };
}
