/** Compiles the CEL expressions of an admission policy during validation, with the policy's variables. */

import { type Compiled, type ExpressionUse, PolicyExpressions } from "@quorate/cel";
import { internalFieldError } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type {
  MutatingAdmissionPolicySpec,
  ValidatingAdmissionPolicySpec,
} from "@quorate/schema/api/admissionregistration/v1";

/** The spec of either kind of policy. */
export type PolicySpec = ValidatingAdmissionPolicySpec & MutatingAdmissionPolicySpec;

const IDENTIFIER = /^[_a-zA-Z][_a-zA-Z0-9]*$/;
const RESERVED: ReadonlySet<string> = new Set(
  "true false null in as break const continue else for function if import let loop package namespace return var void while".split(
    " ",
  ),
);

/** Bound: characters of all expressions of one object; they are compiled while it is written. */
const CHARACTERS_MAX = 250_000;
/** What the shortest expression counts. */
const CHARACTERS_MIN = 100;

/** The compiler rejects longer expressions with its own error, without parsing them. */
const COMPILED_MAX = 100_000;

const counted = new WeakMap<FieldErrors, number>();

/**
 * Whether the budget of the object being validated allows one more expression. The first one over the budget
 * is an error; later ones are skipped.
 */
export function mayCompile(field: string, expression: string, errors: FieldErrors): boolean {
  const before = counted.get(errors) ?? 0;
  const length = expression.length > COMPILED_MAX ? 0 : expression.length;
  const now = before + Math.max(length, CHARACTERS_MIN);
  counted.set(errors, now);
  if (now <= CHARACTERS_MAX) return true;
  if (before <= CHARACTERS_MAX) {
    const most = `all expressions together may not be more than ${CHARACTERS_MAX} characters`;
    errors.list.push({
      type: "TooLong",
      field,
      detail: `${most}, each counted as at least ${CHARACTERS_MIN}`,
    });
  }
  return false;
}

/** Compiles the expressions of a policy with its variables, which it checks first. */
export class SpecExpressions {
  readonly #errors: FieldErrors;
  readonly #fresh: PolicyExpressions;
  readonly #newest: () => PolicyExpressions;
  /** Expressions that the stored policy has, each with what it is for. */
  readonly #stored: ReadonlySet<string>;

  constructor(
    spec: PolicySpec,
    current: PolicySpec | undefined,
    errors: FieldErrors,
    {
      minCompatibility,
      alwaysHasVariables = false,
    }: { minCompatibility: number; alwaysHasVariables?: boolean },
  ) {
    this.#errors = errors;
    this.#stored = storedExpressions(current);
    const given = spec.variables ?? [];
    const places = given.flatMap(({ name, expression }, i) => {
      const at = `spec.variables[${i}]`;
      if (name.trim() === "") errors.required(`${at}.name`, "name is not specified");
      else if (!IDENTIFIER.test(name) || RESERVED.has(name)) {
        errors.invalid(`${at}.name`, name, "must be a valid CEL identifier");
      }
      if (expression.trim() === "") errors.required(`${at}.expression`, "expression is not specified");
      else if (mayCompile(`${at}.expression`, expression, errors)) {
        return [{ name, expression, at: `${at}.expression` }];
      }
      return [];
    });
    const options = {
      hasParams: spec.paramKind !== undefined,
      hasAuthorizer: true,
      minCompatibility,
      ...((alwaysHasVariables || given.length > 0) && { variables: places }),
    };
    this.#fresh = new PolicyExpressions(options);
    let newest: PolicyExpressions | undefined;
    this.#newest = () => {
      newest ??= new PolicyExpressions({ ...options, isStored: true });
      return newest;
    };
    places.forEach(({ expression, at }, i) => {
      const isStored = this.#stored.has(`condition ${expression}`);
      this.#report(at, expression, (isStored ? this.#newest() : this.#fresh).variables[i]!);
    });
  }

  /** `text` is the field's value, `expression` the part of it that is compiled. */
  check(use: ExpressionUse, field: string, text: string, expression = text): void {
    if (!mayCompile(field, expression, this.#errors)) return;
    const known = this.#stored.has(`${use} ${text}`) ? this.#newest() : this.#fresh;
    this.#report(field, use === "annotation" ? text : expression, known.compileFor(use, expression));
  }

  #report(field: string, expression: string, compiled: Compiled): void {
    reportProblem(field, expression, compiled, this.#errors);
  }
}

function storedExpressions({
  validations = [],
  auditAnnotations = [],
  mutations = [],
}: PolicySpec = {}): Set<string> {
  const found = new Set<string>();
  const add = (use: ExpressionUse, text: string | undefined) => {
    if (text !== undefined) found.add(`${use} ${text}`);
  };
  for (const { expression, messageExpression } of validations) {
    add("condition", expression);
    add("message", messageExpression);
  }
  for (const { valueExpression } of auditAnnotations) add("annotation", valueExpression);
  for (const { applyConfiguration, jsonPatch } of mutations) {
    add("applyConfiguration", applyConfiguration?.expression);
    add("jsonPatch", jsonPatch?.expression);
  }
  return found;
}

/** Reports the compilation error of an expression, if any. */
export function reportProblem(
  field: string,
  expression: string,
  compiled: Compiled,
  errors: FieldErrors,
): void {
  const { problem } = compiled;
  if (problem === undefined) return;
  if (compiled.cannotStart) errors.list.push(internalFieldError(field, problem));
  else errors.invalid(field, expression, problem);
}
