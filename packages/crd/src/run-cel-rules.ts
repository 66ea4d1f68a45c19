/**
 * Evaluates the CEL rules of a schema on an object. They share one cost budget; exceeding it ends the
 * validation. Ratcheting: on update, a rule without `oldSelf` only warns for an unchanged value.
 */

import {
  ERRORS_MAX,
  type FieldError,
  forbidden,
  invalid,
  isObject,
  type JsonObject,
  type JsonValue,
  objectJson,
  omitted,
  ownField,
  required,
  textOf,
} from "@quorate/object";
import type { RuleNode } from "./cel-rule-tree.ts";
import { timeCel } from "./cel-timer.ts";
import type { CompiledRule } from "./compiled-cel-rule.ts";
import { isUnchanged, itemFinder } from "./list-items.ts";
import type { SchemaNode } from "./schema-node.ts";

/** Bound: kube-apiserver's cost limits for one expression, and for all expressions of a request. */
const CALL_MAX = 1_000_000;
const BUDGET = 10_000_000;
const MESSAGE_BYTES_MAX = 5 * 1024;
const OUT_OF_BUDGET =
  "validation failed due to running out of cost budget, no further validation rules will be run";
const LIMIT = "operation cancelled: actual cost limit exceeded";
const STOPPED = "no further validation rules will be run due to call cost exceeds limit for";

/** A value with its old value, if they can be correlated. */
interface Correlated {
  readonly node: SchemaNode | undefined;
  readonly value: JsonValue;
  readonly old: JsonValue;
  /** Computed once: every item of a list may need it. */
  isUnchanged?: boolean;
}

/** Decides whether an error is ratcheted: dropped because the update did not change the value. */
interface Ratchet {
  readonly here: Correlated | undefined;
  readonly above: Correlated | undefined;
}

const NO_RATCHET: Ratchet = { here: undefined, above: undefined };

/** Field errors of a whole object; `old` is what an update replaces, `warn` gets the ratcheted errors. */
export function runRules(
  rules: RuleNode,
  node: SchemaNode,
  object: JsonObject,
  { old, warn }: { readonly old: JsonObject | undefined; readonly warn?: (text: string) => void },
): FieldError[] {
  const run = new RuleRun();
  run.showsValues = node.gates.hasChange("RuleErrorShowsValue");
  const here = old && { node, value: object, old };
  timeCel("evaluation", () => run.value(rules, object, old, "", { here, above: undefined }));
  for (const error of run.ratcheted) warn?.(textOf(error));
  return run.errors;
}

/**
 * Evaluates the rules on the schema's own defaults, as unchanged and as new values; `path` is the schema's.
 */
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
  /** Otherwise the error of a failed rule shows the type of the value. */
  showsValues = true;
  readonly errors: FieldError[] = [];
  readonly ratcheted: FieldError[] = [];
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
    if (node.additional === undefined) return;
    for (const key in value) {
      const was = old && ownField(old, key);
      this.value(node.additional, value[key], was, `${path}[${key}]`, below(ratchet, value[key]!, was, key));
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
      fail(evaluationError(error, ruleText(compiled)));
      return;
    }
    if (result === true) return;
    const isOld = !compiled.usesOldSelf && isRatcheted(ratchet);
    const message = this.#message(compiled, variables);
    if (isOld && this.ratcheted.length >= ERRORS_MAX) return;
    const errors = isOld ? this.ratcheted : this.errors;
    const at =
      compiled.fieldPath === "" ? field : path === "" ? compiled.fieldPath : `${path}.${compiled.fieldPath}`;
    if (message.failure !== undefined) {
      this.#isOver = true;
      errors.push(message.failure(at, schema.type ?? ""));
      return;
    }
    const shown = schema.type === "object" || schema.type === "array" ? omitted : value;
    errors.push(fieldError(at, this.showsValues ? shown : (schema.type ?? ""), message.text, props.reason));
  }

  /** The result of the rule's `messageExpression`, or else its fixed message. */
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
      const costly = `messageExpression: ${objectJson(messageExpression)}`;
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

function evaluationError(error: string, rule: string): string {
  if (error.startsWith("no such overload")) {
    const why = "call arguments did not match a supported operator, function or macro signature for rule";
    return `'${error}': ${why}: ${rule}`;
  }
  if (error.startsWith(LIMIT)) {
    return `'${error}': ${STOPPED} rule: ${rule}`;
  }
  return `${error} evaluating rule: ${rule}`;
}

function fieldError(field: string, value: unknown, detail: string, reason: string | undefined): FieldError {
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
  const node =
    key === undefined ? here.node?.items : (here.node?.properties?.get(key) ?? here.node?.additional);
  return { here: isKnown ? { node, value, old } : undefined, above: here };
}

function isRatcheted({ here, above }: Ratchet): boolean {
  const known = here ?? above;
  if (known === undefined) return false;
  known.isUnchanged ??= isUnchanged(known.node, known.value, known.old);
  return known.isUnchanged;
}
