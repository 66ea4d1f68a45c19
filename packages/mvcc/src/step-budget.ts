/**
 * How long a step of the store is. Steps are measured by counting, not by a clock: they are the same on every
 * run, take a few milliseconds at most, and what fits into one never yields.
 */

/** What a step may cost. The unit is a visit to one key of the index. */
export const STEP_COST = 16_384;
/** Reading a record, which may come from the disk; its bytes cost `bytesCost` more. */
export const RECORD_COST = 16;

/** What copying or comparing so many bytes costs. */
export function bytesCost(bytes: number): number {
  return bytes >> 8;
}

/** What is left of the current step. */
export class StepBudget {
  readonly #stepCost: number;
  #left: number;

  constructor(stepCost: number = STEP_COST) {
    this.#stepCost = stepCost;
    this.#left = stepCost;
  }

  get isSpent(): boolean {
    return this.#left <= 0;
  }

  /** Whether a second step's worth was spent on what could not be interrupted. */
  get isOverdrawn(): boolean {
    return this.#left <= -this.#stepCost;
  }

  spend(cost: number): void {
    this.#left -= cost;
  }

  /** Spends, and returns whether the caller is to yield now; the next step begins then. */
  endsStep(cost = 0): boolean {
    this.#left -= cost;
    if (this.#left > 0) return false;
    this.#left = this.#stepCost;
    return true;
  }
}
