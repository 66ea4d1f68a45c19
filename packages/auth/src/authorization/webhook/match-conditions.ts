/** The CEL `matchConditions` that decide for which requests an authorization webhook is called. */
import { ACCESS_REVIEW, BOOL, compile, Environment, type Program } from "@quorate/cel";
import { aggregateText } from "@quorate/config";
import { type JsonObject, objectIn, stringIn, stringsIn } from "@quorate/object";
import type { AccessReviewSpec } from "./access-review.ts";

const TEXTS = ["namespace", "verb", "group", "version", "resource", "subresource", "name"];
const environment = new Environment({ variables: { request: ACCESS_REVIEW }, isStored: true });

/** The program, or why there is none in kube-apiserver's words. */
export function compileCondition(
  expression: string,
): { readonly program: Program; readonly problem?: undefined } | { readonly problem: string } {
  const compiled = compile(expression, environment);
  if (!compiled.program) return { problem: compiled.problem };
  const { resultType } = compiled.program;
  if (resultType === BOOL) return { program: compiled.program };
  return { problem: `must evaluate to bool but got ${resultType}` };
}

/** The result of the conditions; `error` where one failed and none is false. */
export interface Match {
  readonly matches: boolean;
  readonly error?: string;
}

/** All conditions of one webhook. */
export class MatchConditions {
  readonly #programs: readonly Program[];

  /** Throws an Error where an expression does not compile. */
  constructor(expressions: readonly string[]) {
    this.#programs = expressions.map((expression) => {
      const { program, problem } = compileCondition(expression) as { program?: Program; problem?: string };
      if (!program) throw new Error(problem);
      return program;
    });
  }

  get isEmpty(): boolean {
    return this.#programs.length === 0;
  }

  evaluate(spec: AccessReviewSpec): Match {
    const request = withAllTexts(spec);
    const errors: string[] = [];
    for (const program of this.#programs) {
      const { value, error } = program.run({ request });
      if (value === false) return { matches: false };
      if (value === true) continue;
      const why = error ?? "it gave no bool";
      errors.push(`cel evaluation error: expression '${program.source}' resulted in error: ${why}`);
    }
    return errors.length === 0 ? { matches: true } : { matches: false, error: aggregateText(errors) };
  }
}

/** Expressions find empty strings where the request leaves them out. */
function withAllTexts(spec: AccessReviewSpec): JsonObject {
  const resource = spec["resourceAttributes"] as JsonObject | undefined;
  const other = spec["nonResourceAttributes"] as JsonObject | undefined;
  const texts = (of: JsonObject, names: readonly string[]) =>
    Object.fromEntries(names.map((name) => [name, stringIn(of, name)]));
  return {
    user: stringIn(spec, "user"),
    uid: stringIn(spec, "uid"),
    groups: [...stringsIn(spec, "groups")],
    extra: objectIn(spec, "extra"),
    ...(resource && { resourceAttributes: { ...resource, ...texts(resource, TEXTS) } }),
    ...(other && { nonResourceAttributes: texts(other, ["path", "verb"]) }),
  };
}
