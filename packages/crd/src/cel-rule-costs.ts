/**
 * Validation of a schema's CEL rules (`x-kubernetes-validations`): they must compile, and their estimated
 * cost on the largest object that the schema allows must be within the limits. Defaults must pass them.
 */

import { type FieldError, forbidden, internalFieldError, invalid } from "@quorate/object";
import { type RuleNode, ruleTree } from "./cel-rule-tree.ts";
import type { CompiledRule } from "./compiled-cel-rule.ts";
import { goRule } from "./go-crd.ts";
import { runRulesOnDefaults } from "./run-cel-rules.ts";
import { additionalPropertiesOf, itemsOf, type SchemaProps } from "./schema-props.ts";

/** Bound: estimated costs of one expression, and of all of a schema. */
const EXPRESSION_MAX = 10_000_000;
const SCHEMA_MAX = 100_000_000;
const REQUEST_BYTES_MAX = 3 * 1024 * 1024;
const SHOWN_MAX = 4;
const ADVICE =
  "(try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, " +
  "and strings are declared)";

/** The position of a rule: the cardinality of its value, and whether the old value can be correlated. */
interface Place {
  /** Undefined: as often as fits into a request. */
  readonly count: number | undefined;
  /** The enclosing list whose items can't be correlated. */
  readonly uncorrelated: string | undefined;
}

/**
 * Field errors of all rules; `path` is the schema's. `faulty` are the fields that already have an error:
 * rules above them are skipped.
 */
export function validateRules(
  schema: SchemaProps,
  path: string,
  faulty: readonly string[],
  minCompatibility?: number,
): FieldError[] {
  const root = ruleTree(schema, { minCompatibility });
  if (root === undefined) return [];
  const costs = new RuleCosts(faulty);
  costs.node(root, path, { count: 1, uncorrelated: undefined });
  const errors = costs.errors(path);
  return errors.length > 0 || faulty.length > 0 ? errors : runRulesOnDefaults(root, path);
}

/** Errors for rules on values that have no CEL type. The arguments are those of `validateRules`. */
export function untypedRuleErrors(
  schema: SchemaProps,
  path: string,
  faulty: readonly string[],
): FieldError[] {
  const errors: FieldError[] = [];
  const visit = (props: SchemaProps | undefined, at: string): void => {
    if (props === undefined) return;
    visit(additionalPropertiesOf(props), `${at}.additionalProperties`);
    for (const name in props.properties) visit(props.properties[name], `${at}.properties[${name}]`);
    visit(itemsOf(props), `${at}.items`);
    if (!props["x-kubernetes-validations"]?.length || !isFreeForm(props)) return;
    if (faulty.some((field) => field.startsWith(at))) return;
    const text = "rules need a value with a type: set `type` beside x-kubernetes-preserve-unknown-fields";
    errors.push(internalFieldError(`${at}.x-kubernetes-validations`, text));
  };
  visit(schema, path);
  return errors;
}

/** Expressions have no type for a value of any type, nor for a list or a map of such. */
function isFreeForm(schema: SchemaProps): boolean {
  if (!schema.type) return schema["x-kubernetes-preserve-unknown-fields"] === true;
  const element = schema.type === "array" ? itemsOf(schema) : additionalPropertiesOf(schema);
  return element !== undefined && isFreeForm(element);
}

class RuleCosts {
  readonly #errors: FieldError[] = [];
  readonly #faulty: readonly string[];
  readonly #costs: { readonly field: string; readonly cost: number }[] = [];

  constructor(faulty: readonly string[]) {
    this.#faulty = faulty;
  }

  errors(path: string): FieldError[] {
    const total = this.#costs.reduce((sum, { cost }) => sum + cost, 0);
    if (total <= SCHEMA_MAX) return this.#errors;
    const worst = this.#costs
      .filter(({ cost }) => cost >= SCHEMA_MAX / 100)
      .sort((a, b) => b.cost - a.cost)
      .slice(0, SHOWN_MAX);
    const text = "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema";
    for (const { field } of worst) this.#errors.push(forbidden(field, text));
    const what = "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema";
    this.#errors.push(forbidden(path, costText(what, total, SCHEMA_MAX)));
    return this.#errors;
  }

  node(node: RuleNode, path: string, place: Place): void {
    const { schema, properties, additional, items } = node;
    const count = place.count === undefined ? undefined : timesEach(place.count, schema);
    const inner = { count, uncorrelated: place.uncorrelated };
    if (additional !== undefined) this.node(additional, `${path}.additionalProperties`, inner);
    for (const [name, property] of properties) this.node(property, `${path}.properties[${name}]`, inner);
    if (items !== undefined) {
      const isKeyed = schema["x-kubernetes-list-type"] === "map";
      const uncorrelated = place.uncorrelated ?? (isKeyed ? undefined : path);
      this.node(items, `${path}.items`, { count, uncorrelated });
    }
    if (this.#faulty.some((field) => field.startsWith(path))) return;
    const times = place.count ?? Math.floor(REQUEST_BYTES_MAX / (node.minBytes + 1));
    node.rules.forEach((rule, i) => {
      this.#rule(rule, `${path}.x-kubernetes-validations[${i}]`, times, place);
    });
  }

  #rule(compiled: CompiledRule, path: string, times: number, { uncorrelated }: Place): void {
    const { props, rule, message } = compiled;
    const field = `${path}.rule`;
    this.#observe(field, "estimated rule cost", (rule.program?.estimate().max ?? 0) * times);
    if (rule.problem !== undefined) {
      this.#errors.push(invalid(field, goRule(props), rule.problem));
    } else if (message.problem !== undefined) {
      this.#errors.push(invalid(`${path}.messageExpression`, goRule(props), message.problem));
    } else if (message.program !== undefined) {
      const cost = message.program.estimate().max;
      this.#observe(`${path}.messageExpression`, "estimated messageExpression cost", cost);
    }
    if (!compiled.usesOldSelf) {
      if (props.optionalOldSelf === undefined) return;
      const text = "may not be set if oldSelf is not used in rule";
      this.#errors.push(invalid(`${path}.optionalOldSelf`, props.optionalOldSelf, text));
    } else if (uncorrelated !== undefined) {
      const portion = `the uncorrelatable portion of the schema within ${uncorrelated}`;
      const text = `oldSelf cannot be used on ${portion}`;
      this.#errors.push(invalid(field, props.rule, text));
    }
  }

  #observe(field: string, what: string, cost: number): void {
    if (cost > EXPRESSION_MAX) this.#errors.push(forbidden(field, costText(what, cost, EXPRESSION_MAX)));
    this.#costs.push({ field, cost });
  }
}

/** How often what is below a value may occur, where the value itself does so `count` times. */
function timesEach(count: number, schema: SchemaProps): number | undefined {
  const { type, maxItems, maxProperties } = schema;
  const isMap = type === "object" && schema.additionalProperties !== undefined;
  if (!isMap && type !== "array") return count;
  const max = isMap ? maxProperties : maxItems;
  return max === undefined ? undefined : count * Math.max(0, Number(max));
}

function costText(what: string, cost: number, limit: number): string {
  const factor = cost / limit;
  const shown = factor > 100 ? "more than 100x" : `${factor.toFixed(factor < 1.5 ? 6 : 1)}x`;
  return `${what} exceeds budget by factor of ${shown} ${ADVICE}`;
}
