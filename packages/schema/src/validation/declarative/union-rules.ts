/**
 * The rules of declarative validation that look at several fields or items together. On an update each is
 * skipped unless what it looks at has changed.
 */
import { type JsonObject, semanticEqual } from "@quorate/object";
import type { FieldTable } from "../../kind.ts";
import { isSet, itemsOf, type Rule, type RuleText, withPrefixes } from "./field-rules.ts";

/** A field and one of its rules. */
export type TaggedField = readonly [field: FieldTable, rule: RuleText];

interface Member {
  readonly name: string;
  isSetIn(holder: unknown): boolean;
}

/** `+k8s:unionMember`: exactly one of the fields of a struct is set. */
export function unionRule(fields: readonly TaggedField[]): Rule {
  const members = fields.map(([field]) => ({
    name: field.name,
    isSetIn: (struct: unknown) => isSet(field, (struct as JsonObject)[field.name]),
  }));
  return membersRule(members, fields[0]![1], "exactly");
}

/** `+k8s:item(key: value)=+k8s:zeroOrOneOfMember`: a list has at most one of these items. */
export function itemUnionRule(list: FieldTable, rules: readonly RuleText[]): Rule {
  const members = rules.map(({ argument }) => {
    const [key = "", value] = argument.split(",");
    return {
      name: `${list.name}[{"${key}": "${value}"}]`,
      isSetIn: (items: unknown) => itemsOf(items).some((item) => (item as JsonObject)[key] === value),
    };
  });
  return membersRule(members, rules[0]!, "at most");
}

function membersRule(members: readonly Member[], text: RuleText, count: "exactly" | "at most"): Rule {
  const all = members.map(({ name }) => `\`${name}\``).join(", ");
  const setIn = (holder: unknown) => members.filter((one) => one.isSetIn(holder)).map(({ name }) => name);
  return withPrefixes(text, ({ errors }, path, value, old) => {
    const names = setIn(value);
    if (names.length === 1) return;
    if (old !== undefined && setIn(old).join() === names.join()) return;
    if (names.length > 1)
      errors.invalid(path, `{${names.join(", ")}}`, `must specify ${count} one of: ${all}`);
    else if (count === "exactly") errors.invalid(path, "", `must specify one of: ${all}`);
  });
}

/** `+k8s:ifMode`: a field is required or optional for one value of a discriminator, else forbidden. */
export function modeRule([field, text]: TaggedField): Rule {
  const [discriminator = "", mode, presence] = text.argument.split(",");
  const { name } = field;
  return withPrefixes(text, ({ errors }, path, value, old) => {
    const [next, before] = [value as JsonObject, old as JsonObject | undefined];
    if (before && next[discriminator] === before[discriminator] && semanticEqual(next[name], before[name])) {
      return;
    }
    const isInMode = next[discriminator] === mode;
    if (isSet(field, next[name])) {
      if (!isInMode) errors.forbidden(`${path}.${name}`, "");
    } else if (isInMode && presence === "required") errors.required(`${path}.${name}`);
  });
}

/** `+k8s:unionMember` beside a `+k8s:unionDiscriminator`: a field is set for exactly one value of that. */
export function memberRule([field, text]: TaggedField): Rule {
  const [discriminator = "", own] = text.argument.split(",");
  const { name } = field;
  return withPrefixes(text, ({ errors }, path, value, old) => {
    const [next, before] = [value as JsonObject, old as JsonObject | undefined];
    const isGiven = isSet(field, next[name]);
    if (isGiven === (next[discriminator] === own)) return;
    if (before && next[discriminator] === before[discriminator] && isGiven === isSet(field, before[name])) {
      return;
    }
    const when = `be specified when \`${discriminator}\` is "${own}"`;
    errors.invalid(`${path}.${name}`, "", `${isGiven ? "may only" : "must"} ${when}`);
  });
}

/** `+k8s:dependentRequired` and `+k8s:dependentForbidden`: a field that is set needs or excludes another. */
export function dependentRule([field, text]: TaggedField, dependent: FieldTable): Rule {
  const isRequired = text.name === "dependentRequired";
  const has = (struct: unknown, one: FieldTable) => isSet(one, (struct as JsonObject)[one.name]);
  const isBroken = (struct: unknown) => has(struct, field) && has(struct, dependent) !== isRequired;
  return withPrefixes(text, ({ errors }, path, value, old) => {
    if (!isBroken(value) || (old !== undefined && isBroken(old))) return;
    const at = `${path}.${dependent.name}`;
    if (isRequired) errors.required(at, `must be set when ${field.name} is set`);
    else errors.forbidden(at, `may not be set when ${field.name} is set`);
  });
}
