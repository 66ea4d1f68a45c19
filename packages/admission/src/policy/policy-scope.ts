/**
 * What all expressions of a policy share: variables and match conditions. Stored expressions are compiled
 * with all that the newest version has: whether they may use it was decided when they were written.
 */
import { type NamedExpression, PolicyExpressions, type PolicyInput, type PolicyRun } from "@quorate/cel";
import { hasField, type JsonObject, objectsIn, stringIn } from "@quorate/object";
import {
  type Conditioned,
  evaluateConditions,
  MATCH_CONDITIONS_BUDGET,
  type MatchCondition,
} from "../matching/match-conditions.ts";

/** The cost that the expressions of a policy may have together for one request. */
const POLICY_BUDGET = 10_000_000;

const HOLDS: Conditioned = { holds: true };

function expressionsWith(hasParams: boolean, variables: readonly NamedExpression[]): PolicyExpressions {
  return new PolicyExpressions({ isStored: true, hasParams, hasAuthorizer: true, variables });
}

/**
 * Shared by all policies without variables: equal expressions are compiled once. By whether they have
 * parameters.
 */
const WITHOUT_VARIABLES = [expressionsWith(false, []), expressionsWith(true, [])] as const;

/** Compiled on construction. */
export class PolicyScope {
  readonly expressions: PolicyExpressions;
  readonly #conditions: readonly MatchCondition[];

  constructor(spec: JsonObject) {
    const hasParams = hasField(spec, "paramKind");
    const variables = objectsIn(spec, "variables").map((variable) => ({
      name: stringIn(variable, "name"),
      expression: stringIn(variable, "expression"),
    }));
    this.expressions =
      variables.length === 0 ? WITHOUT_VARIABLES[hasParams ? 1 : 0] : expressionsWith(hasParams, variables);
    this.#conditions = objectsIn(spec, "matchConditions").map((condition) => {
      const expression = stringIn(condition, "expression");
      const compiled = this.expressions.compileFor("condition", expression);
      return { name: stringIn(condition, "name"), expression, compiled };
    });
  }

  /** Whether the policy matches a request. Compat: conditions see no namespace. */
  conditionsOn(input: PolicyInput): Conditioned {
    if (this.#conditions.length === 0) return HOLDS;
    const run = this.expressions.start({ ...input, namespaceObject: null }, MATCH_CONDITIONS_BUDGET);
    return evaluateConditions(this.#conditions, run);
  }

  start(input: PolicyInput, budget: number = POLICY_BUDGET): PolicyRun {
    return this.expressions.start(input, budget);
  }
}
