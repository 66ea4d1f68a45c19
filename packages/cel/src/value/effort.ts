/**
 * A second guard beside the cost limit. Costs are cel-go's, which undercharges some work: comparing two large
 * objects, a regular expression with counted repeats. Such work is counted here, and a run ends once it
 * exceeds the step budget. One evaluation at a time: nothing here is asynchronous.
 */
import { CelError } from "./cel-error.ts";

/** Bound: small steps in one run; a fraction of a second. Ordinary rules need some hundred. */
const STEPS_MAX = 5_000_000;
/** Characters that are read, compared or copied in the time of a step. */
const CHARACTERS = 4;

/** Ends a run that takes too long. */
class EffortError extends Error {}

const TOO_LONG = new CelError("operation cancelled: the expression takes too long on this value");

let left = STEPS_MAX;
let depth = 0;

/** Smaller collections are cheaper to go through again than to remember. */
const REMEMBERED_MIN = 16;
/** What `oncePerRun` has made in this run, by function and JSON. JSON may change between runs. */
const remembered = new Map<unknown, Map<object, unknown>>();

/**
 * `make`, called once in a run for each large list or map. A loop may name one in every turn at no cost, as
 * in `self.all(k, self[k].size > 0)`, which would otherwise take quadratic time.
 */
export function oncePerRun<Json extends object, Made>(
  make: (json: Json) => Made,
  sizeOf: (made: Made) => number,
): (json: Json) => Made {
  return (json) => {
    const known = remembered.get(make);
    if (known?.has(json)) return known.get(json) as Made;
    const made = make(json);
    if (depth > 0 && sizeOf(made) >= REMEMBERED_MIN)
      remembered.set(make, (known ?? new Map()).set(json, made));
    return made;
  };
}

/** Counts steps; throws once a run has none left. */
export function spend(steps: number): void {
  left -= steps;
  if (left < 0) throw new EffortError();
}

/** Counts one shallow pass over a value. */
export function spendOn(value: unknown): void {
  if (typeof value === "string") {
    if (value.length > CHARACTERS) spend(value.length / CHARACTERS);
  } else if (Array.isArray(value)) spend(value.length);
}

/** Runs work under a step budget and returns an error if it is exceeded; nested calls share the budget. */
export function withinEffort<Result, Given = void>(
  work: (given: Given) => Result,
  given?: Given,
): Result | CelError {
  if (depth === 0) left = STEPS_MAX;
  depth++;
  try {
    return work(given as Given);
  } catch (error) {
    if (!(error instanceof EffortError)) throw error;
    return TOO_LONG;
  } finally {
    depth--;
    if (depth === 0 && remembered.size > 0) remembered.clear();
  }
}
