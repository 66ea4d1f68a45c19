/**
 * Translates the `+k8s:` validation tags of one field into the rules that
 * packages/schema/src/validation/declarative/struct-validator.ts reads. Alpha tags are left out, since
 * kube-apiserver never reports their errors. Any other unknown tag becomes a rule that cannot be
 * compiled, which the generator reports.
 */
import type { GoField, GoType } from "./go-structs.ts";

/** Tags of other generators, and those that select what is validated rather than how. */
const NOT_VALIDATION = /^(\w+(-lifecycle)?-gen|conversion-fn|openapi-|deprecated|(supports|is)Subresource)/;

/** Tags that become a rule of the same name. */
const PLAIN = new Set(
  `required optional forbidden immutable update maxItems maxLength maxBytes minimum maximum monotonic format
  maxProperties neq unionMember`.split(/\s+/),
);

/** Tags that say something about other tags. */
const MODIFIERS = new Set(["listMapKey", "customUnique", "modeDiscriminator", "unionDiscriminator"]);

/** Fields whose gate cannot be enabled: another rule rejects them, whatever they contain. */
const ALWAYS_REJECTED = new Set(["SeccompProfile.oci"]);

/** Rules that report nothing by themselves. */
const SILENT = /(^|:)(optional|opaque|keys=.*|set)$/;

interface Tag {
  readonly level: "" | "alpha" | "beta";
  readonly name: string;
  readonly argument: string;
  /** The text after `=`, which may be another tag. */
  readonly value: string;
}

function parseTag(text: string): Tag {
  const match = /^\+?k8s:([\w-]+)(?:\((.*?)\))?(?:=(.*?))?(?:\s+#.*)?$/.exec(text);
  if (!match) throw new Error(`cannot read the tag +${text}`);
  const [, name = "", argument = "", value = ""] = match;
  if (name === "alpha" || name === "beta") return { ...parseTag(value), level: name };
  return { level: "", name, argument, value };
}

function parseTags(texts: readonly string[]): Tag[] {
  return texts.filter((text) => text.startsWith("k8s:") && !NOT_VALIDATION.test(text.slice(4))).map(parseTag);
}

const unquoted = (text: string): string => text.replaceAll('"', "");

/** Where a field is declared. */
export interface FieldPlace {
  readonly structName: string;
  readonly struct: GoType;
  /** The types of its package. */
  readonly types: ReadonlyMap<string, GoType>;
}

/** Whether one of the rules can report an error. */
export function reportsErrors(rules: readonly string[]): boolean {
  return rules.some((rule) => !SILENT.test(rule));
}

/** The rules of a field, in the order in which kube-apiserver runs them. */
export function rulesOfField(field: GoField, place: FieldPlace): string[] {
  const tags = parseTags(field.tags).sort((a, b) => (a.level || a.name).localeCompare(b.level || b.name));
  const rules: string[] = [];
  for (const tag of tags) {
    for (const rule of translate(tag, tags, field, place)) {
      if (SILENT.test(rule)) rules.push(rule);
      else if (tag.level !== "alpha") rules.push(tag.level === "" ? rule : `beta:${rule}`);
    }
  }
  const keys = tags.filter(({ name }) => name === "listMapKey").map(({ value }) => value);
  if (keys.length > 0) rules.push(`keys=${keys.join()}`);
  if (ALWAYS_REJECTED.has(`${place.structName}.${field.name}`)) rules.push("opaque");
  return [...new Set([...rules, ...rulesOfType(field.goType, place.types)])];
}

function translate(tag: Tag, all: readonly Tag[], field: GoField, place: FieldPlace): string[] {
  const { name, argument, value } = tag;
  const inner = () => translate({ ...parseTag(value), level: tag.level }, all, field, place);
  const fallback = field.tags.find((text) => text.startsWith("default="))?.slice("default=".length);
  // An optional field with a default is required, unless the default is its zero value.
  if (name === "optional" && fallback !== undefined) {
    if (!field.goType.startsWith("*") && /^(0|""|false)$/.test(fallback)) return [];
    return ["required"];
  }
  const byType = place.struct.fields.find(({ tags }) => tags.includes("k8s:unionDiscriminator"));
  if (name === "unionMember" && byType) {
    return [`member=${byType.name},${/memberName: *"(\w+)"/.exec(argument)?.[1] ?? field.goName}`];
  }
  if (PLAIN.has(name) && argument === "") return [value === "" ? name : `${name}=${unquoted(value)}`];
  if (MODIFIERS.has(name)) return [];
  switch (name) {
    case "opaqueType":
      return ["opaque"];
    case "listType":
    case "unique": {
      const isChecked = value !== "atomic" && !all.some((other) => other.name === "customUnique");
      return [...(value === "set" ? ["set"] : []), ...(isChecked ? ["unique"] : [])];
    }
    case "dependentRequired":
    case "dependentForbidden":
      return [`${name}=${unquoted(argument)}`];
    case "customValidation":
      return [`custom=${place.structName}.${field.name}`];
    case "eachVal":
    case "eachKey":
      return inner().map((rule) => (rule === "opaque" ? rule : `${name}:${rule}`));
    case "subfield":
    case "ifEnabled":
    case "ifDisabled":
      return inner().map((rule) => `${name}(${unquoted(argument)}):${rule}`);
    case "ifMode": {
      const isDiscriminator = ({ tags }: GoField) => tags.some((text) => text.endsWith("modeDiscriminator"));
      const discriminator = place.struct.fields.find(isDiscriminator)!.name;
      const { name: presence } = parseTag(value);
      if (presence !== "required" && presence !== "optional") break;
      return [`mode=${discriminator},${unquoted(argument)},${presence}`];
    }
    case "item":
      if (parseTag(value).name !== "zeroOrOneOfMember") break;
      return [`zeroOrOneOfMember=${unquoted(argument).replace(": ", ",")}`];
  }
  return [`unknown=${name}`];
}

/** The rules that a field gets from the tags of its named type. */
function rulesOfType(goType: string, types: ReadonlyMap<string, GoType>): string[] {
  const [, container, name] = /^(\[\]|map\[.*\])?\*?(.*)$/.exec(goType)!;
  const type = types.get(name!);
  if (type === undefined) return [];
  return parseTags(type.tags).flatMap(({ name: tag, level }) => {
    if (tag !== "enum") throw new Error(`${name}: unknown validation tag +k8s:${tag} on a type`);
    if (level === "alpha") return [];
    return [`${level === "" ? "" : "beta:"}${container ? "eachVal:" : ""}enum`];
  });
}
