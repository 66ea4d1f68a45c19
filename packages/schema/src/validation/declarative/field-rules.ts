/**
 * The rules of declarative validation that look at one field. A rule is a word of
 * `generated/validation-tags.json`: prefixes, a name and an argument, as in
 * `beta:ifEnabled(HPAScaleToZero):minimum=0`. Rules run only for a value that is new or has changed.
 */

import type { FeatureGateName, FeatureGates } from "@quorate/base/feature-gates";
import { type FieldError, type JsonObject, semanticEqual } from "@quorate/object";
import type { FieldTable } from "../../kind.ts";
import { exceedsBytes } from "../exceeds-bytes.ts";
import type { FieldErrors } from "../field-errors.ts";
import { IMMUTABLE } from "../metadata.ts";
import { CUSTOM_CHECKS, FORMATS } from "./formats.ts";

/** The validation of one object. */
export interface Validation {
  readonly errors: FieldErrors;
  /** Those of `errors` that come from beta tags, which have a hand-written twin. */
  readonly betaErrors: FieldError[];
  readonly gates: FeatureGates;
  readonly isUpdate: boolean;
}

/** `value` and `old` are undefined for a nil pointer, `old` also if the old object has no such place. */
export type Rule = (validation: Validation, path: string, value: unknown, old: unknown) => void;

/** A word of the table, taken apart. */
export interface RuleText {
  readonly prefixes: readonly string[];
  readonly name: string;
  readonly argument: string;
}

/** A field with what its rules have to know about it. */
export interface RuleField {
  readonly table: FieldTable;
  /** The identity of a list item: its keys, or for a set its value. Absent for an atomic list. */
  readonly identify: ((item: unknown) => string) | undefined;
}

/** Rules whose errors end the validation of the field. They run before the others. */
export const SHORT_CIRCUIT: ReadonlySet<string> = new Set([
  "required",
  "forbidden",
  "immutable",
  "update",
  "maxItems",
  "maxProperties",
]);

/** Splits `beta:minimum=0` into its parts. */
export function parseRule(word: string): RuleText {
  const [head = "", argument = ""] = word.split("=");
  const prefixes = head.split(":");
  return { name: prefixes.pop()!, prefixes, argument };
}

/** Whether a field is set: a pointer that is not nil, or another value that is not its type's zero value. */
export function isSet({ pointer, value: { type } }: FieldTable, value: unknown): boolean {
  if (value === undefined || value === null) return false;
  if (type === "list") return (value as unknown[]).length > 0;
  if (type === "map") return Object.keys(value).length > 0;
  return pointer || Boolean(value);
}

/** Makes `rule` depend on the gates that the prefixes of its text name. */
export function withPrefixes({ prefixes }: RuleText, rule: Rule): Rule {
  const isBeta = prefixes.includes("beta");
  const conditions = prefixes.flatMap((prefix): [FeatureGateName, boolean][] => {
    if (prefix === "beta") return [["DeclarativeValidationBeta", true]];
    const match = /^if(En|Dis)abled\((\w+)\)$/.exec(prefix);
    return match ? [[match[2] as FeatureGateName, match[1] === "En"]] : [];
  });
  return (validation, path, value, old) => {
    const { errors, gates, betaErrors } = validation;
    if (conditions.some(([gate, isEnabled]) => gates.isEnabled(gate) !== isEnabled)) return;
    const { length } = errors.list;
    rule(validation, path, value, old);
    if (isBeta) for (let at = length; at < errors.list.length; at++) betaErrors.push(errors.list[at]!);
  };
}

/** Compiles a rule; throws if it is unknown. */
export function compileRule(text: RuleText, field: RuleField): Rule {
  let rule = plainRule(text, field);
  if (text.prefixes.includes("eachVal")) rule = forEachItem(rule, field);
  if (text.prefixes.includes("eachKey")) rule = forEachKey(rule);
  return withPrefixes(text, rule);
}

function plainRule({ name, argument }: RuleText, field: RuleField): Rule {
  const { table } = field;
  const limit = Number(argument);
  switch (name) {
    case "required":
      return ({ errors }, path, value) => isSet(table, value) || errors.required(path);
    case "forbidden":
      return ({ errors }, path, value) => isSet(table, value) && errors.forbidden(path, "");
    case "immutable":
      return ({ errors, isUpdate }, path) => isUpdate && errors.invalid(path, null, IMMUTABLE);
    case "update": {
      const rule = updateRule(argument, field);
      return (validation, path, value, old) => validation.isUpdate && rule(validation, path, value, old);
    }
    case "maxItems":
      return ({ errors }, path, value) => {
        const { length } = itemsOf(value);
        if (length > limit) errors.tooMany(path, length, limit);
      };
    case "maxProperties":
      return ({ errors }, path, value) => {
        const { length } = Object.keys(value ?? {});
        if (length > limit) errors.tooMany(path, length, limit);
      };
    case "neq":
      return ({ errors }, path, value) =>
        String(value) === argument && errors.invalid(path, value, `must not be equal to ${argument}`);
    case "maxBytes":
      return ({ errors }, path, value) => exceedsBytes(value as string, limit) && errors.tooLong(path, limit);
    case "maxLength":
      return ({ errors }, field, value) => {
        const text = value as string;
        if (text.length <= limit || (text.length <= 2 * limit && [...text].length <= limit)) return;
        errors.addAll([{ type: "TooLong", field, detail: `may not be more than ${limit} characters` }]);
      };
    case "minimum":
      return ({ errors }, path, value) =>
        Number(value) < limit && errors.invalid(path, value, `must be greater than or equal to ${limit}`);
    case "maximum":
      return ({ errors }, path, value) =>
        Number(value) > limit && errors.invalid(path, value, `must be less than or equal to ${limit}`);
    case "monotonic":
      return ({ errors }, path, value, old) =>
        (value as number) < (old as number) &&
        errors.invalid(path, value, `may not be decreased from ${old}`);
    case "enum": {
      const values = (argument === "" ? table.enum : argument.split(","))?.toSorted();
      if (values === undefined) return () => {};
      return ({ errors }, path, value) =>
        values.includes(value as string) || errors.notSupported(path, value, values);
    }
    case "unique":
      return ({ errors }, path, value) => {
        const seen = new Set<string>();
        itemsOf(value).forEach((item, at) => {
          if (seen.size === seen.add(field.identify!(item)).size) errors.duplicate(`${path}[${at}]`, item);
        });
      };
    case "format":
    case "custom": {
      const check = FORMATS[argument] ?? CUSTOM_CHECKS[argument];
      if (check) return ({ errors }, path, value) => check(errors, path, value as string);
    }
  }
  throw new Error(`unknown validation rule ${name}=${argument} on the field ${table.name}`);
}

function updateRule(constraint: string, { table, identify }: RuleField): Rule {
  const transition = (was: boolean, is: boolean, verb: string): Rule => {
    return ({ errors }, path, value, old) => {
      if (isSet(table, old) !== was || isSet(table, value) !== is) return;
      errors.invalid(path, null, `field cannot be ${verb}`);
    };
  };
  switch (constraint) {
    case "NoSet":
      return transition(false, true, "set once created");
    case "NoUnset":
      return transition(true, false, "cleared once set");
    case "NoModify":
      return transition(true, true, "modified once set");
    case "NoAddItem":
      return ({ errors }, path, value, old) => {
        const before = new Set(itemsOf(old).map(identify!));
        itemsOf(value).forEach((item, at) => {
          if (!before.has(identify!(item))) errors.forbidden(`${path}[${at}]`, "item may not be added");
        });
      };
    case "NoRemoveItem":
      return ({ errors }, path, value, old) => {
        const after = new Set(itemsOf(value).map(identify!));
        for (const item of itemsOf(old)) {
          if (!after.has(identify!(item))) errors.forbidden(path, "item may not be removed");
        }
      };
  }
  throw new Error(`unknown update constraint ${constraint} on the field ${table.name}`);
}

/** The items of a list that may be absent. */
export function itemsOf(list: unknown): readonly unknown[] {
  return (list ?? []) as unknown[];
}

/** Runs `rule` on the items of a list or the values of a map that are new or have changed. */
export function forEachItem(rule: Rule, { table, identify }: RuleField): Rule {
  const visit: Rule = (validation, path, item, old) => {
    if (old === undefined || !semanticEqual(item, old)) rule(validation, path, item, old);
  };
  if (table.value.type === "map") {
    return (validation, path, map, old) => {
      const before = new Map(Object.entries(old ?? {}));
      for (const [key, item] of Object.entries(map ?? {})) {
        visit(validation, `${path}[${key}]`, item, before.get(key));
      }
    };
  }
  return (validation, path, list, old) => {
    const before = new Map<string, unknown>();
    if (identify) for (const item of itemsOf(old).toReversed()) before.set(identify(item), item);
    itemsOf(list).forEach((item, at) => {
      visit(validation, `${path}[${at}]`, item, before.size > 0 ? before.get(identify!(item)) : undefined);
    });
  };
}

function forEachKey(rule: Rule): Rule {
  return (validation, path, map, old) => {
    for (const key of Object.keys(map as JsonObject)) {
      if (!Object.hasOwn(old ?? {}, key)) rule(validation, path, key, undefined);
    }
  };
}
