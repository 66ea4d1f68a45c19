/**
 * Compiles the rules of one struct in `generated/validation-tags.json`, on first use. The table has a line
 * for each field that has rules or leads to some: its name, then its rules (see `field-rules.ts`).
 *
 *   "io.k8s.api.core.v1.PodSpec": "evictionResponders unique maxItems=10 optional keys=name"
 *
 * Ratcheting: on an update, a field that equals its old value is not validated, nor anything below it.
 */
import { lookupTable } from "@quorate/base";
import { type JsonObject, objectJson, semanticEqual } from "@quorate/object";
import tags from "../../generated/validation-tags.json" with { type: "json" };
import type { FieldTable, TypeName, TypeTable, ValueTable } from "../../kind.ts";
import {
  compileRule,
  forEachItem,
  isSet,
  parseRule,
  type Rule,
  type RuleField,
  type RuleText,
  SHORT_CIRCUIT,
} from "./field-rules.ts";
import {
  dependentRule,
  itemUnionRule,
  memberRule,
  modeRule,
  type TaggedField,
  unionRule,
} from "./union-rules.ts";

type Resolve = (ref: TypeName) => TypeTable;

const TAGS: Readonly<Record<TypeName, string>> = lookupTable(tags);
/** Words that are no rule of a single field. */
const NOT_OF_FIELD = new Set([
  "optional",
  "opaque",
  "keys",
  "set",
  "unionMember",
  "member",
  "mode",
  "dependentRequired",
  "dependentForbidden",
  "zeroOrOneOfMember",
]);
const SUBFIELD = /^subfield\((\w+)\)$/;

const compiled = new WeakMap<TypeTable, Rule>();

/** Whether any rule applies in or below a struct. */
export function hasDeclarativeRules(type: TypeTable): boolean {
  return tagsOf(type) !== "";
}

function tagsOf(type: TypeTable): string {
  return type.validationTags ?? TAGS[type.name] ?? "";
}

/** The rule that validates a struct and everything below it. */
export function structValidator(type: TypeTable, resolve: Resolve): Rule {
  let rule = compiled.get(type);
  if (rule === undefined) {
    const fields = tagsOf(type)
      .split("\n")
      .flatMap((line) => {
        const [name = "", ...words] = line.split(" ");
        // Releases that enforce no tags borrow those of the default release, which has more fields.
        const field = type.byName.get(name);
        return field ? [{ field, texts: words.map(parseRule) }] : [];
      });
    const named = (name: string) =>
      fields.flatMap(({ field, texts }) =>
        texts.filter((text) => text.name === name).map((text): TaggedField => [field, text]),
      );
    const members = named("unionMember");
    const modes = named("mode").sort(([a], [b]) => a.name.localeCompare(b.name));
    rule = inOrder([
      ...[...named("dependentForbidden"), ...named("dependentRequired")].map((tagged) =>
        dependentRule(tagged, type.byName.get(tagged[1].argument)!),
      ),
      ...modes.map(modeRule),
      ...named("member").map(memberRule),
      ...(members.length > 0 ? [unionRule(members)] : []),
      ...fields.map(({ field, texts }) => fieldValidator(field, texts, resolve)),
    ]);
    compiled.set(type, rule);
  }
  return rule;
}

function inOrder(rules: readonly Rule[]): Rule {
  return (validation, path, value, old) => {
    for (const rule of rules) rule(validation, path, value, old);
  };
}

/** A rule on the struct that holds `table`. */
function fieldValidator(table: FieldTable, all: readonly RuleText[], resolve: Resolve): Rule {
  const { name } = table;
  const texts = all.filter((text) => subfieldOf(text) === undefined);
  const field: RuleField = { table, identify: identityOf(texts) };
  const own = texts.filter((text) => !NOT_OF_FIELD.has(text.name));
  const compile = (isFirst: boolean) =>
    own.filter((text) => SHORT_CIRCUIT.has(text.name) === isFirst).map((text) => compileRule(text, field));
  const items = texts.filter((text) => text.name === "zeroOrOneOfMember");
  const first = inOrder(compile(true));
  const rest = inOrder([
    ...compile(false),
    ...(items.length > 0 ? [itemUnionRule(table, items)] : []),
    ...subfieldValidators(table, all, resolve),
    ...(texts.some((text) => text.name === "opaque") ? [] : nestedValidators(field, resolve)),
  ]);
  const needsValue = table.pointer || texts.some(({ name }) => name === "optional" || name === "required");
  // A struct without rules of its own is not compared: its fields are, and most of a pod has no rules.
  const isCompared = own.length > 0 || table.value.type !== "struct";
  const zero = table.pointer ? undefined : zeroOf(table.value);
  return (validation, parent, holder, oldHolder) => {
    const value = (holder as JsonObject)[name] ?? zero;
    const old = oldHolder === undefined ? undefined : ((oldHolder as JsonObject)[name] ?? zero);
    if (oldHolder !== undefined && isCompared && semanticEqual(value, old, name)) return;
    const path = parent === "" ? name : `${parent}.${name}`;
    const { length } = validation.errors.list;
    first(validation, path, value, old);
    if (validation.errors.list.length > length || (needsValue && !isSet(table, value))) return;
    rest(validation, path, value, old);
  };
}

function zeroOf({ type }: ValueTable): unknown {
  if (type === "struct" || type === "map") return {};
  if (type === "list") return [];
  return type === "int32" || type === "int64" ? 0 : "";
}

function identityOf(texts: readonly RuleText[]): RuleField["identify"] {
  if (texts.some(({ name }) => name === "set")) return String;
  const keys = texts.find(({ name }) => name === "keys")?.argument.split(",");
  return keys && ((item) => objectJson(keys.map((key) => (item as JsonObject)[key])));
}

function subfieldOf({ prefixes }: RuleText): string | undefined {
  return SUBFIELD.exec(prefixes.at(-1) ?? "")?.[1];
}

/** `+k8s:subfield`: rules that a field adds to the fields of its struct. */
function subfieldValidators(table: FieldTable, texts: readonly RuleText[], resolve: Resolve): Rule[] {
  const names = new Set(texts.flatMap((text) => subfieldOf(text) ?? []));
  return [...names].flatMap((name) => {
    const field = resolve(table.value.ref!).byName.get(name);
    const inner = texts
      .filter((text) => subfieldOf(text) === name)
      .map((text) => ({ ...text, prefixes: text.prefixes.slice(0, -1) }));
    return field ? [fieldValidator(field, inner, resolve)] : [];
  });
}

/** The rules of the struct that a field holds, directly or in a list or map. */
function nestedValidators(field: RuleField, resolve: Resolve): Rule[] {
  const { value } = field.table;
  const { ref, type } = value.elem ?? value;
  if (ref === undefined || type !== "struct" || !hasDeclarativeRules(resolve(ref))) return [];
  let inner: Rule | undefined;
  // Compiled when it is reached: some types contain themselves.
  const rule: Rule = (validation, path, struct, old) => {
    inner ??= structValidator(resolve(ref), resolve);
    inner(validation, path, struct, old);
  };
  return [value.elem ? forEachItem(rule, field) : rule];
}
