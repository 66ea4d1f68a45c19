/**
 * Validation of a Job's status and its transitions. A rule applies only if its fields changed: a stored
 * status, even one that a spec change made invalid, does not block other updates.
 */
import {
  type FieldError,
  fieldOf,
  hasField,
  isTrueIn,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  numberIn,
  objectIn,
  objectsIn,
  omitted,
  parseTime,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { FieldErrors, IMMUTABLE } from "@quorate/schema";
import { checkIndexes, sharedIndex } from "./job-indexes.ts";

const COUNTS = ["active", "succeeded", "failed", "ready", "terminating"];

/** A Job's status, with the predicates that the rules use. */
class JobState {
  readonly spec: JsonObject;
  readonly status: JsonObject;

  constructor({ spec = {}, status = {} }: KubernetesObject) {
    this.spec = spec;
    this.status = status;
  }

  /** Whether a condition is there and has this status. */
  is(type: string, status = "True"): boolean {
    return objectsIn(this.status, "conditions").some((item) => item.type === type && item.status === status);
  }

  get isFinished(): boolean {
    return this.is("Complete") || this.is("Failed");
  }

  get isIndexed(): boolean {
    return stringIn(this.spec, "completionMode") === "Indexed";
  }

  has(key: string): boolean {
    return hasField(this.status, key);
  }

  number(key: string): number {
    return numberIn(this.status, key);
  }

  text(key: string): string {
    return stringIn(this.status, key);
  }
}

/** One update of a job's status. */
class JobStatusUpdate {
  readonly #errors: FieldErrors;
  readonly #next: JobState;
  readonly #current: JobState;

  constructor(next: JobState, current: JobState, errors: FieldErrors) {
    this.#next = next;
    this.#current = current;
    this.#errors = errors;
  }

  run(): void {
    this.#checkCounts();
    this.#checkEnd();
    this.#checkFinished();
    this.#checkIndexes();
    this.#checkCriteria();
    this.#checkChanges();
  }

  #condition(detail: string): void {
    this.#errors.invalid("status.conditions", omitted, detail);
  }

  #changed(...keys: string[]): boolean {
    return keys.some(
      (key) => !jsonEqual(fieldOf(this.#next.status, key), fieldOf(this.#current.status, key)),
    );
  }

  #turned(...types: string[]): boolean {
    return types.some((type) => this.#next.is(type) !== this.#current.is(type));
  }

  #checkCounts(): void {
    const { status } = this.#next;
    for (const key of COUNTS) this.#errors.nonNegative(status, key, "status");
    const seen = new Set<string>();
    for (const part of ["succeeded", "failed"]) {
      stringsIn(objectIn(status, "uncountedTerminatedPods"), part).forEach((uid, index) => {
        const at = `status.uncountedTerminatedPods.${part}[${index}]`;
        if (uid === "") this.#errors.invalid(at, uid, "must not be empty");
        else if (seen.has(uid)) this.#errors.duplicate(at, uid);
        seen.add(uid);
      });
    }
  }

  /** Checks the terminal conditions and what they require. */
  #checkEnd(): void {
    const next = this.#next;
    const isComplete = next.is("Complete");
    const at = "status.completionTime";
    const time = next.text("completionTime");
    if (this.#turned("Complete", "Failed") && isComplete && next.is("Failed")) {
      this.#condition("cannot set Complete=True and Failed=true conditions");
    }
    if (this.#turned("Complete", "FailureTarget") && isComplete && next.is("FailureTarget")) {
      this.#condition("cannot set Complete=True and FailureTarget=true conditions");
    }
    if (this.#turned("Complete") || this.#changed("completionTime")) {
      if (time !== "" && !isComplete) {
        const why = "cannot set completionTime when there is no Complete=True condition";
        this.#errors.invalid(at, time, why);
      }
      if (time === "" && isComplete)
        this.#errors.required(at, "completionTime is required for Complete jobs");
    }
    const start = next.text("startTime");
    if (this.#changed("startTime", "completionTime") && start !== "" && time !== "") {
      if (parseTime(time) < parseTime(start)) {
        this.#errors.invalid(at, time, "must be equal to or after `startTime`");
      }
    }
    if ((this.#turned("Failed") || this.#changed("failedIndexes")) && next.is("Failed")) {
      if (!next.is("FailureTarget")) {
        this.#condition("cannot set Failed=True condition without the FailureTarget=true condition");
      }
    }
    if (this.#turned("Complete", "SuccessCriteriaMet") && isComplete && !next.is("SuccessCriteriaMet")) {
      this.#condition("cannot set Complete=True condition without the SuccessCriteriaMet=true condition");
    }
  }

  /** A finished Job has no running pods. */
  #checkFinished(): void {
    const next = this.#next;
    const hasEnded = next.isFinished !== this.#current.isFinished;
    const asks = (key: string) => next.isFinished && (hasEnded || this.#changed(key));
    if (asks("active") && next.number("active") > 0) {
      this.#errors.invalid("status.active", next.number("active"), "active>0 is invalid for finished job");
    }
    const isEmpty = isTrueIn(next.spec, "suspend") && fieldOf(next.spec, "completions") === 0;
    if (asks("startTime") && !isEmpty && !next.has("startTime")) {
      this.#errors.required("status.startTime", "startTime is required for finished job");
    }
    const uncounted = objectIn(next.status, "uncountedTerminatedPods");
    const count = stringsIn(uncounted, "failed").length + stringsIn(uncounted, "succeeded").length;
    if (asks("uncountedTerminatedPods") && count > 0) {
      this.#errors.invalid("status.uncountedTerminatedPods", uncounted, "must be empty for finished job");
    }
  }

  #checkIndexes(): void {
    const next = this.#next;
    const completions = fieldOf(next.spec, "completions") as number | undefined;
    const hasLimit = hasField(next.spec, "backoffLimitPerIndex");
    const completed = next.text("completedIndexes");
    const failed = next.text("failedIndexes");
    const say = (key: string, detail: string) =>
      this.#errors.invalid(`status.${key}`, next.text(key), detail);
    const parse = (key: string) => {
      const fault = checkIndexes(next.text(key), completions!);
      if (fault !== undefined) say(key, `error parsing ${key}: ${fault}`);
    };
    if (this.#changed("completedIndexes") && completions !== undefined) parse("completedIndexes");
    if (this.#changed("failedIndexes") && completions !== undefined && hasLimit) parse("failedIndexes");
    if (this.#changed("completedIndexes") && completed !== "" && !next.isIndexed) {
      say("completedIndexes", "cannot set non-empty completedIndexes when non-indexed completion mode");
    }
    if (this.#changed("failedIndexes") && !hasLimit && next.has("failedIndexes")) {
      say("failedIndexes", "cannot set non-null failedIndexes when backoffLimitPerIndex is null");
    }
    if (!this.#changed("failedIndexes", "completedIndexes") || completions === undefined) return;
    const shared = sharedIndex(completed, failed, completions);
    if (shared !== undefined) {
      say("failedIndexes", `failedIndexes and completedIndexes overlap at index: ${shared}`);
    }
  }

  #checkCriteria(): void {
    const next = this.#next;
    const hasEnded = next.isFinished !== this.#current.isFinished;
    if (next.isFinished && next.number("terminating") > 0 && (hasEnded || this.#changed("terminating"))) {
      const why = "terminating>0 is invalid for finished job";
      this.#errors.invalid("status.terminating", next.number("terminating"), why);
    }
    const hasMore = next.has("ready") && next.number("ready") > next.number("active");
    if (this.#changed("ready", "active") && hasMore) {
      this.#errors.invalid("status.ready", next.number("ready"), "cannot set more ready pods than active");
    }
    const isMet = next.is("SuccessCriteriaMet");
    if (isMet && next.is("Failed")) {
      this.#condition("cannot set SuccessCriteriaMet=True and Failed=true conditions");
    }
    if (isMet && next.is("FailureTarget")) {
      this.#condition("cannot set SuccessCriteriaMet=True and FailureTarget=true conditions");
    }
    if (hasField(next.spec, "successPolicy") && !isMet && next.is("Complete")) {
      const why = "cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True";
      this.#condition(why);
    }
  }

  /** Checks the fields that can't be reverted. */
  #checkChanges(): void {
    const [next, current] = [this.#next, this.#current];
    for (const type of ["Failed", "Complete", "FailureTarget"]) {
      if (current.is(type) && !next.is(type))
        this.#condition(`cannot disable the terminal ${type}=True condition`);
    }
    // Jobs whose completions equal their parallelism may be scaled down.
    const isElastic =
      next.isIndexed && fieldOf(next.spec, "completions") === fieldOf(next.spec, "parallelism");
    for (const key of isElastic ? ["failed"] : ["failed", "succeeded"]) {
      if (next.number(key) >= current.number(key)) continue;
      this.#errors.invalid(`status.${key}`, next.number(key), `cannot decrease the ${key} counter`);
    }
    if (next.has("completionTime") && current.has("completionTime") && this.#changed("completionTime")) {
      this.#errors.invalid("status.completionTime", next.text("completionTime"), IMMUTABLE);
    }
    const isResumed = current.is("Suspended") && next.is("Suspended", "False");
    if (
      current.has("startTime") &&
      this.#changed("startTime") &&
      !isResumed &&
      !isTrueIn(next.spec, "suspend")
    ) {
      const why = "field is immutable for unsuspended job once set";
      this.#errors.invalid("status.startTime", fieldOf(next.status, "startTime") ?? null, why);
    }
    if (current.is("SuccessCriteriaMet") && !next.is("SuccessCriteriaMet")) {
      this.#condition("cannot disable the SuccessCriteriaMet=True condition");
    }
    if (current.is("Complete") && !current.is("SuccessCriteriaMet") && next.is("SuccessCriteriaMet")) {
      this.#condition("cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions");
    }
  }
}

/** Field errors of a job's new status. */
export function validateJobStatus(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const errors = new FieldErrors();
  new JobStatusUpdate(new JobState(next), new JobState(current), errors).run();
  return errors.list;
}
