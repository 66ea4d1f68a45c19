/**
 * The rules of a new schema: they must compile, and what they may cost at worst, on the largest object that
 * the schema allows, must stay within limits. Its defaults must pass them.
 */

import { type FieldError, forbidden, invalid } from "@quorate/object";
import type { CompiledRule } from "./compiled-rule.ts";
import { goRule } from "./go-definition.ts";
import { type RuleNode, ruleTree } from "./rule-tree.ts";
import { runRulesOnDefaults } from "./run-rules.ts";
import type { SchemaProps } from "./schema-props.ts";

/** Bound: estimated costs of one expression, and of all of a schema. */
const EXPRESSION_MAX = 10_000_000;
const SCHEMA_MAX = 100_000_000;
const REQUEST_BYTES_MAX = 3 * 1024 * 1024;
const SHOWN_MAX = 4;
const ADVICE =
  "(try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, " +
  "and strings are declared)";

/** Where rules stand: how often their value may occur, and whether it can be told what it was. */
interface Place {
  /** Undefined: as often as fits into a request. */
  readonly count: number | undefined;
  /** The list whose items can't be told apart. */
  readonly uncorrelated: string | undefined;
}

/**
 * Findings about all rules; `path` is the schema's own. `faulty` are the fields about which there is
 * something to say already: rules above them wait.
 */
export function validateRules(schema: SchemaProps, path: string, faulty: readonly string[]): FieldError[] {
  const root = ruleTree(schema, false);
  if (root === undefined) return [];
  const costs = new RuleCosts(faulty);
  costs.node(root, path, { count: 1, uncorrelated: undefined });
  const errors = costs.findings(path);
  return errors.length > 0 || faulty.length > 0 ? errors : runRulesOnDefaults(root, path);
}

class RuleCosts {
  readonly #errors: FieldError[] = [];
  readonly #faulty: readonly string[];
  readonly #costs: { readonly field: string; readonly cost: number }[] = [];

  constructor(faulty: readonly string[]) {
    this.#faulty = faulty;
  }

  findings(path: string): FieldError[] {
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
    const { schema, properties, further, items } = node;
    const count = place.count === undefined ? undefined : timesEach(place.count, schema);
    const inner = { count, uncorrelated: place.uncorrelated };
    if (further !== undefined) this.node(further, `${path}.additionalProperties`, inner);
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
      return;
    }
    if (message.problem !== undefined) {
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
  return max === undefined ? undefined : count * Math.max(0, max);
}

function costText(what: string, cost: number, limit: number): string {
  const factor = cost / limit;
  const shown = factor > 100 ? "more than 100x" : `${factor.toFixed(factor < 1.5 ? 6 : 1)}x`;
  return `${what} exceeds budget by factor of ${shown} ${ADVICE}`;
}
