/** Synchronous work that may be interrupted: a generator that yields wherever other work may run. */

/** Work that ends with a `Result`. */
export type Steps<Result> = Generator<void, Result, void>;

/** Runs all steps in one go. */
export function runSteps<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}
