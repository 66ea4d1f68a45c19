/** Compiles an expression to a program: parse, check, plan. */
import { check } from "./check/checker.ts";
import { validate } from "./check/validate.ts";
import type { Environment } from "./environment.ts";
import { PlanError } from "./plan/calls.ts";
import { plan } from "./plan/planner.ts";
import { Program } from "./program.ts";
import { type Issue, Issues } from "./syntax/issues.ts";
import { parse } from "./syntax/parser.ts";
import { TypeComplexityError } from "./type/assign.ts";

/** A program, or the compilation errors. */
export type Compiled =
  | { readonly program: Program; readonly problem?: undefined }
  | {
      readonly program?: undefined;
      /**
       * The error, as cel-go formats it: `compilation failed: ERROR: <input>:1:5:
       * ...` with the line and a caret below it, or `program instantiation failed: ...`.
       */
      readonly problem: string;
      /** The source positions, for syntax and type errors. */
      readonly issues: readonly Issue[];
      /** The expression type-checks, but its constants are invalid: `bool('maybe')`. */
      readonly cannotStart?: boolean;
    };

/** The program of an expression, or what is wrong with it. Never throws. */
export function compile(expression: string, environment: Environment): Compiled {
  const issues = new Issues(expression);
  const tree = parse(expression, issues, environment.hasBindings);
  if (tree) {
    try {
      check(tree, environment, issues);
      if (issues.isEmpty) validate(tree, issues);
      if (issues.isEmpty)
        return { program: new Program(expression, tree, plan(tree, environment), environment) };
    } catch (error) {
      if (error instanceof PlanError)
        return {
          problem: `program instantiation failed: ${error.message}`,
          issues: [],
          cannotStart: true,
        };
      if (!(error instanceof TypeComplexityError)) throw error;
      issues.add(undefined, "the types of the expression are too complex");
    }
  }
  return { problem: `compilation failed: ${issues}`, issues: issues.list };
}
