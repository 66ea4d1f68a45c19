/**
 * Asks the rules of a schema about an object. All of them share a budget; a rule that costs too much ends the
 * validation. On updates a rule that says nothing of the old value is not held against a part that is as it
 * was.
 */

import {
  type FieldError,
  forbidden,
  invalid,
  isObject,
  type JsonObject,
  type JsonValue,
  omitted,
  ownField,
  required,
} from "@quorate/object";
import type { CompiledRule } from "./compiled-rule.ts";
import { isUnchanged, itemFinder } from "./list-items.ts";
import type { RuleNode } from "./rule-tree.ts";
import type { SchemaNode } from "./schema-node.ts";

/** Bound: the reference's costs of one expression, and of all expressions of a request. */
const CALL_MAX = 1_000_000;
const BUDGET = 10_000_000;
const MESSAGE_BYTES_MAX = 5 * 1024;
const OUT_OF_BUDGET =
  "validation failed due to running out of cost budget, no further validation rules will be run";
const LIMIT = "operation cancelled: actual cost limit exceeded";
const STOPPED = "no further validation rules will be run due to call cost exceeds limit for";

/** A value with what it was, where that can be told. */
interface Correlated {
  readonly node: SchemaNode | undefined;
  readonly value: JsonValue;
  readonly old: JsonValue;
  /** Found out once: every item of a list may ask. */
  isUnchanged?: boolean;
}

/** What decides whether a finding is about something that an update has left as it was. */
interface Ratchet {
  readonly here: Correlated | undefined;
  readonly above: Correlated | undefined;
}

const NO_RATCHET: Ratchet = { here: undefined, above: undefined };

/** Findings about a whole object; `old` is what an update replaces. */
export function runRules(
  rules: RuleNode,
  node: SchemaNode,
  object: JsonObject,
  old: JsonObject | undefined,
): FieldError[] {
  const run = new RuleRun();
  const here = old && { node, value: object, old };
  run.value(rules, object, old, "", { here, above: undefined });
  return run.errors;
}

/** What the rules of a schema say of its own defaults, as kept values and as new ones; `path` is its own. */
export function runRulesOnDefaults(rules: RuleNode, path: string): FieldError[] {
  const run = new RuleRun();
  const walk = (node: RuleNode, at: string): void => {
    const value = node.schema.default as JsonValue | undefined;
    const before = run.errors.length;
    run.value(node, value, value, `${at}.default`, NO_RATCHET);
    if (run.errors.length === before) run.value(node, value, undefined, `${at}.default`, NO_RATCHET);
    if (node.items !== undefined) walk(node.items, `${at}.items`);
    for (const [name, property] of node.properties) walk(property, `${at}.properties[${name}]`);
  };
  walk(rules, path);
  return run.errors;
}

class RuleRun {
  readonly errors: FieldError[] = [];
  #budget = BUDGET;
  #isOver = false;

  value(
    node: RuleNode,
    value: JsonValue | undefined,
    old: JsonValue | undefined,
    path: string,
    ratchet: Ratchet,
  ): void {
    if (value === null || value === undefined || this.#isOver) return;
    for (const rule of node.rules) {
      this.#rule(node, rule, value, old ?? undefined, path, ratchet);
      if (this.#isOver) return;
    }
    if (Array.isArray(value)) this.#list(node, value, old, path, ratchet);
    else if (typeof value === "object") this.#object(node, value, old, path, ratchet);
  }

  #list(
    node: RuleNode,
    value: JsonValue[],
    old: JsonValue | undefined,
    path: string,
    ratchet: Ratchet,
  ): void {
    const { items, schema } = node;
    if (items === undefined) return;
    const keys =
      schema["x-kubernetes-list-type"] === "map" ? schema["x-kubernetes-list-map-keys"] : undefined;
    const find = keys !== undefined && Array.isArray(old) ? itemFinder(old, keys) : undefined;
    value.forEach((item, i) => {
      const was = find?.(item);
      this.value(items, item, was, `${path}[${i}]`, below(ratchet, item, was));
    });
  }

  #object(
    node: RuleNode,
    value: JsonObject,
    given: JsonValue | undefined,
    path: string,
    ratchet: Ratchet,
  ): void {
    const old = isObject(given) ? given : undefined;
    for (const [name, property] of node.properties) {
      if (ownField(value, name) === undefined) continue;
      const was = old && ownField(old, name);
      const isTypeField = path === "" && (name === "kind" || name === "apiVersion");
      const at = path === "" ? name : `${path}.${name}`;
      const next = isTypeField ? NO_RATCHET : below(ratchet, value[name], was, name);
      this.value(property, value[name], was, at, next);
    }
    if (node.further === undefined) return;
    for (const key in value) {
      const was = old && ownField(old, key);
      this.value(node.further, value[key], was, `${path}[${key}]`, below(ratchet, value[key]!, was, key));
    }
  }

  #rule(
    node: RuleNode,
    compiled: CompiledRule,
    value: JsonValue,
    old: JsonValue | undefined,
    path: string,
    ratchet: Ratchet,
  ): void {
    const { schema } = node;
    const field = path || "<nil>";
    const { props } = compiled;
    const fail = (why: string): void => void this.errors.push(invalid(field, schema.type ?? "", why));
    if (this.#budget <= 0) {
      fail(OUT_OF_BUDGET);
      this.#isOver = true;
      return;
    }
    const { program, problem } = compiled.rule;
    if (program === undefined) {
      fail(`rule compile error: ${problem}`);
      return;
    }
    if (compiled.usesOldSelf && old === undefined && !props.optionalOldSelf) return;
    const variables = { self: value, oldSelf: old };
    const { value: result, error, cost } = program.run(variables, CALL_MAX);
    if (cost > this.#budget) {
      fail(OUT_OF_BUDGET);
      this.#isOver = true;
      return;
    }
    this.#budget -= cost;
    if (error !== undefined) {
      this.#isOver = error.startsWith(LIMIT);
      fail(whyNoAnswer(error, ruleText(compiled)));
      return;
    }
    if (result === true) return;
    const isOld = !compiled.usesOldSelf && isRatcheted(ratchet);
    const message = this.#message(compiled, variables);
    if (isOld) return;
    const at =
      compiled.fieldPath === "" ? field : path === "" ? compiled.fieldPath : `${path}.${compiled.fieldPath}`;
    if (message.failure !== undefined) {
      this.#isOver = true;
      this.errors.push(message.failure(at, schema.type ?? ""));
      return;
    }
    const shown = schema.type === "object" || schema.type === "array" ? omitted : value;
    this.errors.push(finding(at, shown, message.text, props.reason));
  }

  /** What the rule's own expression says, or else its fixed text. */
  #message(
    compiled: CompiledRule,
    variables: Readonly<Record<string, unknown>>,
  ): { readonly text: string; readonly failure?: (field: string, type: string) => FieldError } {
    const { message = "", messageExpression = "" } = compiled.props;
    const text = message === "" ? `failed rule: ${ruleText(compiled)}` : message.trim();
    const { program } = compiled.message;
    if (program === undefined) return { text };
    const { value, error, cost } = program.run(variables, CALL_MAX);
    if (cost > this.#budget) {
      const why =
        "messageExpression evaluation failed due to running out of cost budget, " +
        "no further validation rules will be run";
      return { text, failure: (field, type) => invalid(field, type, why) };
    }
    if (error?.startsWith(LIMIT)) {
      const costly = `messageExpression: ${JSON.stringify(messageExpression)}`;
      const why = `${STOPPED} ${costly}`;
      return { text, failure: (field, type) => invalid(field, type, why) };
    }
    this.#budget -= cost;
    const said = typeof value === "string" ? value.trim() : "";
    const isFine = said !== "" && !said.includes("\n") && Buffer.byteLength(said) <= MESSAGE_BYTES_MAX;
    return { text: isFine ? said : text };
  }
}

function ruleText({ props }: CompiledRule): string {
  return (props.message || props.rule).trim();
}

function whyNoAnswer(error: string, rule: string): string {
  if (error.startsWith("no such overload")) {
    const why = "call arguments did not match a supported operator, function or macro signature for rule";
    return `'${error}': ${why}: ${rule}`;
  }
  if (error.startsWith(LIMIT)) {
    return `'${error}': ${STOPPED} rule: ${rule}`;
  }
  return `${error} evaluating rule: ${rule}`;
}

function finding(field: string, value: unknown, detail: string, reason: string | undefined): FieldError {
  switch (reason) {
    case "FieldValueForbidden":
      return forbidden(field, detail);
    case "FieldValueRequired":
      return required(field, detail);
    case "FieldValueDuplicate":
      return { type: "Duplicate", field, value, detail: "" };
    default:
      return invalid(field, value, detail);
  }
}

/** Of a field by its `key`, or of an item. */
function below(ratchet: Ratchet, value?: JsonValue, old?: JsonValue, key?: string): Ratchet {
  const { here } = ratchet;
  if (here === undefined) return ratchet;
  const isKnown = old !== undefined && value !== undefined;
  const node = key === undefined ? here.node?.items : (here.node?.properties?.get(key) ?? here.node?.further);
  return { here: isKnown ? { node, value, old } : undefined, above: here };
}

function isRatcheted({ here, above }: Ratchet): boolean {
  const known = here ?? above;
  if (known === undefined) return false;
  known.isUnchanged ??= isUnchanged(known.node, known.value, known.old);
  return known.isUnchanged;
}
