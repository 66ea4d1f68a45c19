/**
 * Work that grows with its input is a generator that yields after every few milliseconds of it, so that its
 * driver can serve others in between.
 */

/** Work in steps. */
export type Steps<Result> = Generator<void, Result>;

/** Does all steps at once. */
export function finishSteps<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}
