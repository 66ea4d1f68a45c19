/**
 * Work that is batched until the end of an event loop turn. `setImmediate` alone would put off what is asked
 * for in another `setImmediate` callback until the next turn, and a busy server's turns are long.
 */

let due: (() => void)[] = [];

/** Calls `run` once: by `endTurn`, or else as `setImmediate` would. Calls keep their order. */
export function atTurnEnd(run: () => void): void {
  if (due.push(run) === 1) setImmediate(endTurn);
}

/** Runs what is due, and what that asks for in turn. */
export function endTurn(): void {
  while (due.length > 0) {
    const runs = due;
    due = [];
    for (const run of runs) run();
  }
}
