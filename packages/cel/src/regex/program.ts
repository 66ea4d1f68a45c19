/**
 * Compiles a pattern to an NFA program (Thompson's construction): at each input position a set of steps is
 * active, and reading a character advances them all at once.
 */
import type { CharSet } from "./char-set.ts";
import { type Assertion, type Pattern, RegexSyntaxError } from "./parse-regex.ts";

/** One step of a program. */
export type Step =
  | { readonly kind: "read"; readonly set: CharSet }
  /** A fork: continues at both steps, `next` with priority. */
  | { readonly kind: "fork"; next: number; other: number }
  | { readonly kind: "assert"; readonly assertion: Assertion }
  | { readonly kind: "done" };

/** Bound: steps of one pattern; cel-go's own limit is higher, but no real pattern reaches this. */
const STEPS_MAX = 100_000;

/** The steps in sequence, from 0; each continues with the next unless it names a target. */
export function programOf(pattern: Pattern, source: string): readonly Step[] {
  const steps: Step[] = [];
  const add = <Kind extends Step>(step: Kind): Kind => {
    if (steps.length >= STEPS_MAX) throw new RegexSyntaxError("expression too large", source);
    steps.push(step);
    return step;
  };
  const fork = () => add({ kind: "fork", next: steps.length + 1, other: steps.length + 1 });

  const repeat = ({ part, min, max, isLazy }: Extract<Pattern, { kind: "repeat" }>): void => {
    /** Sets a fork's exit as its second branch, or as its first for a non-greedy repeat. */
    const leave = (at: Extract<Step, { kind: "fork" }>, to: number) => {
      if (isLazy) [at.next, at.other] = [to, at.next];
      else at.other = to;
    };
    for (let count = 0; count < min; count++) emit(part);
    if (max === Infinity) {
      const start = steps.length;
      const loop = fork();
      emit(part);
      const back = fork();
      back.next = back.other = start;
      leave(loop, steps.length);
      return;
    }
    const forks: Extract<Step, { kind: "fork" }>[] = [];
    for (let count = min; count < max; count++) {
      forks.push(fork());
      emit(part);
    }
    for (const at of forks) leave(at, steps.length);
  };

  const choice = (parts: readonly Pattern[]): void => {
    const ends: Extract<Step, { kind: "fork" }>[] = [];
    for (const part of parts.slice(0, -1)) {
      const start = fork();
      emit(part);
      ends.push(fork());
      start.other = steps.length;
    }
    emit(parts.at(-1)!);
    for (const end of ends) end.next = end.other = steps.length;
  };

  const emit = (part: Pattern): void => {
    if (part.kind === "set") add({ kind: "read", set: part.set });
    else if (part.kind === "assertion") add({ kind: "assert", assertion: part.assertion });
    else if (part.kind === "sequence") part.parts.forEach(emit);
    else if (part.kind === "choice") choice(part.parts);
    else if (part.kind === "repeat") repeat(part);
  };

  emit(pattern);
  add({ kind: "done" });
  return steps;
}
