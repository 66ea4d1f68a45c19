/**
 * matchConditions of webhooks and policies: CEL that must all be true for a request to match. One false
 * condition decides, even if others fail; errors count only if none is false.
 */
import type { Compiled, PolicyRun } from "@quorate/cel";

/** The cost that all conditions of one webhook or policy may have together. */
export const MATCH_CONDITIONS_BUDGET = 2_500_000;

/** A condition with its program, or with the reason for which it has none. */
export interface MatchCondition {
  readonly name: string;
  readonly expression: string;
  readonly compiled: Compiled;
}

/** The result of the conditions for a request. */
export type Conditioned =
  | { readonly holds: boolean; readonly error?: undefined }
  /** None was false, and some failed: the failure policy decides. */
  | { readonly holds: false; readonly error: string };

/** `run` has the values of the request, and MATCH_CONDITIONS_BUDGET. Errors are in kube-apiserver's words. */
export function evaluateConditions(conditions: readonly MatchCondition[], run: PolicyRun): Conditioned {
  const errors: string[] = [];
  for (const { expression, compiled } of conditions) {
    if (compiled.program === undefined) {
      errors.push(`compilation error: ${compiled.problem}`);
      continue;
    }
    const { value, error } = run.evaluate(compiled.program);
    if (run.isOutOfBudget) return { holds: false, error: error ?? "" };
    if (value === false) return { holds: false };
    if (error !== undefined) errors.push(`expression '${expression}' resulted in error: ${error}`);
  }
  const reported = [...new Set(errors)];
  if (reported.length === 0) return { holds: true };
  return { holds: false, error: reported.length === 1 ? reported[0]! : `[${reported.join(", ")}]` };
}
