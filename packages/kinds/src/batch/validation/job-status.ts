/**
 * Validation of a Job's status and its transitions. A rule applies only if its fields changed: a stored
 * status, even one that a spec change made invalid, does not block other updates.
 */
import { type FieldError, omitted, parseTime, semanticEqual } from "@quorate/object";
import { FieldErrors, IMMUTABLE } from "@quorate/schema";
import type { Job, JobStatus } from "@quorate/schema/api/batch/v1";
import type { Gated } from "../../generic/validation.ts";
import { countIndexes, sharedIndex } from "./job-indexes.ts";

type ConditionType = "Complete" | "Failed" | "FailureTarget" | "SuccessCriteriaMet" | "Suspended";

/** Whether the Job has the condition with this status. */
export function hasCondition(job: Job, type: ConditionType, status = "True"): boolean {
  return job.status.conditions?.some((one) => one.type === type && one.status === status) ?? false;
}

function isFinished(job: Job): boolean {
  return hasCondition(job, "Complete") || hasCondition(job, "Failed");
}

/** One update of a Job's status. */
class JobStatusUpdate {
  readonly #errors = new FieldErrors();
  readonly #next: Job;
  readonly #current: Job;
  readonly #context: Gated;

  constructor(next: Job, current: Job, context: Gated) {
    this.#context = context;
    this.#next = next;
    this.#current = current;
  }

  run(): FieldError[] {
    this.#checkCounts();
    this.#checkTerminalConditions();
    this.#checkFinished();
    this.#checkIndexes();
    this.#checkCriteria();
    this.#checkTransitions();
    return this.#errors.list;
  }

  #is(type: ConditionType): boolean {
    return hasCondition(this.#next, type);
  }

  #was(type: ConditionType): boolean {
    return hasCondition(this.#current, type);
  }

  #flipped(...types: ConditionType[]): boolean {
    return types.some((type) => this.#is(type) !== this.#was(type));
  }

  #changed(...keys: (keyof JobStatus)[]): boolean {
    return keys.some((key) => !semanticEqual(this.#next.status[key], this.#current.status[key]));
  }

  /** Whether the Job is finished, and has just finished or changes the field. */
  #finishedWith(key: keyof JobStatus): boolean {
    return isFinished(this.#next) && (!isFinished(this.#current) || this.#changed(key));
  }

  #reject(key: keyof JobStatus, detail: string): void {
    this.#errors.invalid(
      `status.${key}`,
      key === "conditions" ? omitted : (this.#next.status[key] ?? null),
      detail,
    );
  }

  #checkCounts(): void {
    const { status } = this.#next;
    for (const key of ["active", "succeeded", "failed", "ready", "terminating"] as const) {
      this.#errors.nonNegative(status, key, "status");
    }
    const seen = new Set<string>();
    for (const part of ["succeeded", "failed"] as const) {
      status.uncountedTerminatedPods?.[part]?.forEach((uid, index) => {
        const at = `status.uncountedTerminatedPods.${part}[${index}]`;
        if (uid === "") this.#errors.invalid(at, uid, "must not be empty");
        else if (seen.has(uid)) this.#errors.duplicate(at, uid);
        seen.add(uid);
      });
    }
  }

  #checkTerminalConditions(): void {
    const { startTime, completionTime } = this.#next.status;
    const isComplete = this.#is("Complete");
    for (const other of ["Failed", "FailureTarget"] as const) {
      if (this.#flipped("Complete", other) && isComplete && this.#is(other)) {
        this.#reject("conditions", `cannot set Complete=True and ${other}=true conditions`);
      }
    }
    if (this.#flipped("Complete") || this.#changed("completionTime")) {
      if (completionTime && !isComplete) {
        this.#reject("completionTime", "cannot set completionTime when there is no Complete=True condition");
      } else if (!completionTime && isComplete) {
        this.#errors.required("status.completionTime", "completionTime is required for Complete jobs");
      }
    }
    const isReversed = startTime && completionTime && parseTime(completionTime) < parseTime(startTime);
    if (isReversed && this.#changed("startTime", "completionTime")) {
      this.#reject("completionTime", "must be equal to or after `startTime`");
    }
    if (
      (this.#flipped("Failed") || this.#changed("failedIndexes")) &&
      this.#is("Failed") &&
      !this.#is("FailureTarget")
    ) {
      this.#reject("conditions", "cannot set Failed=True condition without the FailureTarget=true condition");
    }
    if (this.#flipped("Complete", "SuccessCriteriaMet") && isComplete && !this.#is("SuccessCriteriaMet")) {
      this.#reject(
        "conditions",
        "cannot set Complete=True condition without the SuccessCriteriaMet=true condition",
      );
    }
  }

  /** A finished Job has started, and has no running or uncounted pods. */
  #checkFinished(): void {
    const { spec, status } = this.#next;
    if (this.#finishedWith("active") && (status.active ?? 0) > 0) {
      this.#reject("active", "active>0 is invalid for finished job");
    }
    const hasNoWork = spec.suspend && spec.completions === 0;
    if (this.#finishedWith("startTime") && !hasNoWork && !status.startTime) {
      this.#errors.required("status.startTime", "startTime is required for finished job");
    }
    const { succeeded, failed } = status.uncountedTerminatedPods ?? {};
    if (this.#finishedWith("uncountedTerminatedPods") && (succeeded?.length || failed?.length)) {
      const shown = { Succeeded: succeeded ?? null, Failed: failed ?? null };
      this.#errors.invalid("status.uncountedTerminatedPods", shown, "must be empty for finished job");
    }
  }

  #checkIndexes(): void {
    const { spec, status } = this.#next;
    const { completions } = spec;
    const hasLimit = spec.backoffLimitPerIndex !== undefined;
    for (const key of hasLimit
      ? (["completedIndexes", "failedIndexes"] as const)
      : (["completedIndexes"] as const)) {
      if (completions === undefined || !this.#changed(key)) continue;
      const count = countIndexes(status[key] ?? "", completions);
      if (typeof count === "string") this.#reject(key, `error parsing ${key}: ${count}`);
    }
    if (this.#changed("completedIndexes") && status.completedIndexes && spec.completionMode !== "Indexed") {
      this.#reject(
        "completedIndexes",
        "cannot set non-empty completedIndexes when non-indexed completion mode",
      );
    }
    if (this.#changed("failedIndexes") && !hasLimit && status.failedIndexes !== undefined) {
      this.#reject("failedIndexes", "cannot set non-null failedIndexes when backoffLimitPerIndex is null");
    }
    if (completions === undefined || !this.#changed("failedIndexes", "completedIndexes")) return;
    const shared = sharedIndex(status.completedIndexes ?? "", status.failedIndexes ?? "", completions);
    if (shared !== undefined) {
      this.#reject("failedIndexes", `failedIndexes and completedIndexes overlap at index: ${shared}`);
    }
  }

  #checkCriteria(): void {
    const { terminating = 0, ready, active = 0 } = this.#next.status;
    if (this.#finishedWith("terminating") && terminating > 0) {
      this.#reject("terminating", "terminating>0 is invalid for finished job");
    }
    if (this.#changed("ready", "active") && ready !== undefined && ready > active) {
      this.#reject("ready", "cannot set more ready pods than active");
    }
    const isMet = this.#is("SuccessCriteriaMet");
    for (const other of ["Failed", "FailureTarget"] as const) {
      if (isMet && this.#is(other))
        this.#reject("conditions", `cannot set SuccessCriteriaMet=True and ${other}=true conditions`);
    }
    if (this.#next.spec.successPolicy && !isMet && this.#is("Complete")) {
      this.#reject(
        "conditions",
        "cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True",
      );
    }
  }

  /** Checks what can't be reverted. */
  #checkTransitions(): void {
    const { spec, status } = this.#next;
    const old = this.#current.status;
    for (const type of ["Failed", "Complete", "FailureTarget"] as const) {
      if (this.#was(type) && !this.#is(type))
        this.#reject("conditions", `cannot disable the terminal ${type}=True condition`);
    }
    // Scaling down an elastic Job removes succeeded indexes.
    const isElastic = spec.completionMode === "Indexed" && spec.completions === spec.parallelism;
    for (const key of isElastic ? (["failed"] as const) : (["failed", "succeeded"] as const)) {
      const count = status[key] ?? 0;
      if (count < (old[key] ?? 0))
        this.#errors.invalid(`status.${key}`, count, `cannot decrease the ${key} counter`);
    }
    if (status.completionTime && old.completionTime && this.#changed("completionTime")) {
      this.#reject("completionTime", IMMUTABLE);
    }
    const isResumed = this.#was("Suspended") && hasCondition(this.#next, "Suspended", "False");
    if (old.startTime && this.#changed("startTime") && !isResumed && !spec.suspend) {
      if (this.#context.gates.hasChange("StartTimeImmutableError")) {
        this.#reject("startTime", "field is immutable for unsuspended job once set");
      } else this.#errors.required("status.startTime", "startTime cannot be removed for unsuspended job");
    }
    if (this.#was("SuccessCriteriaMet") && !this.#is("SuccessCriteriaMet")) {
      this.#reject("conditions", "cannot disable the SuccessCriteriaMet=True condition");
    }
    if (this.#was("Complete") && !this.#was("SuccessCriteriaMet") && this.#is("SuccessCriteriaMet")) {
      this.#reject(
        "conditions",
        "cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions",
      );
    }
  }
}

/** Field errors of a Job's new status. */
export function validateJobStatus(next: Job, current: Job, context: Gated): FieldError[] {
  return new JobStatusUpdate(next, current, context).run();
}
