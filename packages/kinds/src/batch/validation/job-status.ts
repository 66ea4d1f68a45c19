/**
 * What a job's status may say, and how it may change. A rule counts only where what it is about has changed:
 * a status that was stored before, or that a change of the spec has made wrong, holds up no other update.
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
import { Findings, IMMUTABLE } from "@quorate/schema";
import { checkIndexes, sharedIndex } from "./job-indexes.ts";

const COUNTS = ["active", "succeeded", "failed", "ready", "terminating"];

/** A job's status with the questions that rules ask. */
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
  readonly #findings: Findings;
  readonly #next: JobState;
  readonly #current: JobState;

  constructor(next: JobState, current: JobState, findings: Findings) {
    this.#next = next;
    this.#current = current;
    this.#findings = findings;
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
    this.#findings.invalid("status.conditions", omitted, detail);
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
    for (const key of COUNTS) this.#findings.nonNegative(status, key, "status");
    const seen = new Set<string>();
    for (const part of ["succeeded", "failed"]) {
      stringsIn(objectIn(status, "uncountedTerminatedPods"), part).forEach((uid, index) => {
        const at = `status.uncountedTerminatedPods.${part}[${index}]`;
        if (uid === "") this.#findings.invalid(at, uid, "must not be empty");
        else if (seen.has(uid)) this.#findings.duplicate(at, uid);
        seen.add(uid);
      });
    }
  }

  /** What goes with the conditions that end a job. */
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
        this.#findings.invalid(at, time, why);
      }
      if (time === "" && isComplete)
        this.#findings.required(at, "completionTime is required for Complete jobs");
    }
    const start = next.text("startTime");
    if (this.#changed("startTime", "completionTime") && start !== "" && time !== "") {
      if (parseTime(time) < parseTime(start)) {
        this.#findings.invalid(at, time, "must be equal to or after `startTime`");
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

  /** Nothing runs any more in a job that has ended. */
  #checkFinished(): void {
    const next = this.#next;
    const hasEnded = next.isFinished !== this.#current.isFinished;
    const asks = (key: string) => next.isFinished && (hasEnded || this.#changed(key));
    if (asks("active") && next.number("active") > 0) {
      this.#findings.invalid("status.active", next.number("active"), "active>0 is invalid for finished job");
    }
    const isEmpty = isTrueIn(next.spec, "suspend") && fieldOf(next.spec, "completions") === 0;
    if (asks("startTime") && !isEmpty && !next.has("startTime")) {
      this.#findings.required("status.startTime", "startTime is required for finished job");
    }
    const uncounted = objectIn(next.status, "uncountedTerminatedPods");
    const count = stringsIn(uncounted, "failed").length + stringsIn(uncounted, "succeeded").length;
    if (asks("uncountedTerminatedPods") && count > 0) {
      this.#findings.invalid("status.uncountedTerminatedPods", uncounted, "must be empty for finished job");
    }
  }

  #checkIndexes(): void {
    const next = this.#next;
    const completions = fieldOf(next.spec, "completions") as number | undefined;
    const hasLimit = hasField(next.spec, "backoffLimitPerIndex");
    const completed = next.text("completedIndexes");
    const failed = next.text("failedIndexes");
    const say = (key: string, detail: string) =>
      this.#findings.invalid(`status.${key}`, next.text(key), detail);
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
      this.#findings.invalid("status.terminating", next.number("terminating"), why);
    }
    const hasMore = next.has("ready") && next.number("ready") > next.number("active");
    if (this.#changed("ready", "active") && hasMore) {
      this.#findings.invalid("status.ready", next.number("ready"), "cannot set more ready pods than active");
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

  /** What never goes back. */
  #checkChanges(): void {
    const [next, current] = [this.#next, this.#current];
    for (const type of ["Failed", "Complete", "FailureTarget"]) {
      if (current.is(type) && !next.is(type))
        this.#condition(`cannot disable the terminal ${type}=True condition`);
    }
    // Jobs with as many completions as pods at a time may be scaled down.
    const isElastic =
      next.isIndexed && fieldOf(next.spec, "completions") === fieldOf(next.spec, "parallelism");
    for (const key of isElastic ? ["failed"] : ["failed", "succeeded"]) {
      if (next.number(key) >= current.number(key)) continue;
      this.#findings.invalid(`status.${key}`, next.number(key), `cannot decrease the ${key} counter`);
    }
    if (next.has("completionTime") && current.has("completionTime") && this.#changed("completionTime")) {
      this.#findings.invalid("status.completionTime", next.text("completionTime"), IMMUTABLE);
    }
    const isResumed = current.is("Suspended") && next.is("Suspended", "False");
    if (
      current.has("startTime") &&
      this.#changed("startTime") &&
      !isResumed &&
      !isTrueIn(next.spec, "suspend")
    ) {
      const why = "field is immutable for unsuspended job once set";
      this.#findings.invalid("status.startTime", fieldOf(next.status, "startTime") ?? null, why);
    }
    if (current.is("SuccessCriteriaMet") && !next.is("SuccessCriteriaMet")) {
      this.#condition("cannot disable the SuccessCriteriaMet=True condition");
    }
    if (current.is("Complete") && !current.is("SuccessCriteriaMet") && next.is("SuccessCriteriaMet")) {
      this.#condition("cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions");
    }
  }
}

/** Findings of a job's new status. */
export function validateJobStatus(next: KubernetesObject, current: KubernetesObject): FieldError[] {
  const findings = new Findings();
  new JobStatusUpdate(new JobState(next), new JobState(current), findings).run();
  return findings.list;
}
