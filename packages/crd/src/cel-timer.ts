/**
 * Times the compilation and evaluation of CEL validation rules, for metrics. This package has no clock, so
 * the process installs one; results never depend on it.
 */

/** A clock in milliseconds, and the receivers of durations in seconds. */
export interface CelTimer {
  now(): number;
  readonly compilation: { observe(seconds: number): void };
  readonly evaluation: { observe(seconds: number): void };
}

let timer: CelTimer | undefined;

/** Installs the timer of this process. */
export function setCelTimer(installed: CelTimer): void {
  timer = installed;
}

/** Runs `work` and returns its result. */
export function timeCel<Result>(phase: "compilation" | "evaluation", work: () => Result): Result {
  if (timer === undefined) return work();
  const startedAt = timer.now();
  const result = work();
  timer[phase].observe((timer.now() - startedAt) / 1000);
  return result;
}
