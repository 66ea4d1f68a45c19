/** Reading and encoding that may take long, in steps between which the thread serves others. */
import { StepScheduler, type Steps } from "@quorate/base";

/** One for the thread, since its event loop is what they share. */
const scheduler = new StepScheduler(() => performance.now(), setImmediate);

/** Resolves with what the steps return; the first is taken at once where the turn has time left. */
export function inTurns<Result>(steps: Steps<Result>): Promise<Result> {
  return scheduler.run(steps);
}
