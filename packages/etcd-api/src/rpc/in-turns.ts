/** Runs long reads and encodings in steps, yielding to the event loop between them. */
import { StepScheduler, type Steps } from "@quorate/base";

/** One for the thread, since its event loop is what they share. */
const scheduler = new StepScheduler(() => performance.now(), setImmediate);

/** Resolves with the result of the steps; the first runs at once if the turn has time left. */
export function inTurns<Result>(steps: Steps<Result>): Promise<Result> {
  return scheduler.run(steps);
}
