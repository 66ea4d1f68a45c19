/**
 * A custom resource's schema, compiled: what reading, defaulting and validating need, without descriptions.
 * One node a value, made from the CRD's text when the kind is first used; immutable.
 *
 * Flags say what a node or anything below it has, so that whole branches are passed over.
 */

import { DEFAULT_FEATURE_GATES, type FeatureGates } from "@quorate/base/feature-gates";
import { JsonSet, type JsonValue, objectJson } from "@quorate/object";
import { compilePattern, type Pattern } from "./pattern.ts";
import { additionalPropertiesOf, itemsOf, type RuleProps, type SchemaProps } from "./schema-props.ts";
import { type FormatCheck, findFormat, isStringFormat } from "./string-formats.ts";

const NO_TYPES: readonly string[] = [];
const INT_OR_STRING: readonly string[] = ["integer", "string"];

/** Limits of numbers, strings, lists and objects. */
export interface ValueLimits {
  readonly minimum: number | undefined;
  readonly exclusiveMinimum: boolean;
  readonly maximum: number | undefined;
  readonly exclusiveMaximum: boolean;
  readonly multipleOf: number | undefined;
  readonly minLength: number | undefined;
  readonly maxLength: number | undefined;
  readonly pattern: Pattern | undefined;
  readonly minItems: number | undefined;
  readonly maxItems: number | undefined;
  readonly minProperties: number | undefined;
  readonly maxProperties: number | undefined;
}

/** The logical junctors: `allOf`, `anyOf`, `oneOf` and `not`. */
export interface Junctors {
  readonly allOf: readonly SchemaNode[] | undefined;
  readonly anyOf: readonly SchemaNode[] | undefined;
  readonly oneOf: readonly SchemaNode[] | undefined;
  readonly not: SchemaNode | undefined;
}

/** The compiled schema of one value. */
export class SchemaNode {
  /** Of the server, whose release decides which formats and ranges are enforced. */
  readonly gates: FeatureGates;
  /** Allowed JSON types; none: any. */
  readonly types: readonly string[];
  readonly nullable: boolean;
  readonly format: string;
  readonly checkFormat: FormatCheck | undefined;
  /** A string without a format, or with the base64 format. */
  readonly isPlainString: boolean;
  readonly properties: ReadonlyMap<string, SchemaNode> | undefined;
  /** Whether other properties than those above are allowed by `additionalProperties`. */
  readonly allowsAdditional: boolean | undefined;
  /** The schema of additional properties. */
  readonly additional: SchemaNode | undefined;
  readonly items: SchemaNode | undefined;
  readonly required: readonly string[] | undefined;
  readonly enum: readonly JsonValue[] | undefined;
  readonly limits: ValueLimits | undefined;
  readonly junctors: Junctors | undefined;
  readonly defaultValue: JsonValue | undefined;
  /** Of the default as JSON. */
  readonly defaultLength: number;
  readonly preservesUnknown: boolean;
  readonly isEmbedded: boolean;
  readonly listType: string | undefined;
  readonly listMapKeys: readonly string[];
  readonly mapType: string | undefined;
  readonly rules: readonly RuleProps[] | undefined;
  /** Here or below: defaults, set or map lists, embedded resources, CEL rules. */
  readonly hasDefaults: boolean;
  readonly hasKeyedLists: boolean;
  readonly hasEmbedded: boolean;
  readonly hasRules: boolean;
  /** The properties with a default, or with one below them. */
  readonly defaulted: readonly { readonly name: string; readonly node: SchemaNode }[] | undefined;
  #enumSet: ReadonlySet<JsonValue> | undefined;
  #enumObjects: JsonSet | undefined;

  constructor(props: SchemaProps, gates = DEFAULT_FEATURE_GATES) {
    this.gates = gates;
    this.types = typesOf(props);
    this.nullable = props.nullable === true;
    this.format = enforcedFormat(props, this.types, gates);
    this.checkFormat = this.format === "" ? undefined : findFormat(this.format);
    this.isPlainString = !props.format || props.format === "byte";
    this.properties = nodesByName(props.properties, gates);
    const additional = additionalPropertiesOf(props);
    this.allowsAdditional =
      props.additionalProperties === undefined ? undefined : props.additionalProperties !== false;
    this.additional = additional && new SchemaNode(additional, gates);
    const items = itemsOf(props);
    this.items = items && new SchemaNode(items, gates);
    this.required = filled(props.required);
    this.enum = filled(props.enum);
    this.limits = limitsOf(props);
    this.junctors = junctorsOf(props, gates);
    this.defaultValue = props.default ?? undefined;
    this.defaultLength = this.defaultValue === undefined ? 0 : objectJson(this.defaultValue).length;
    this.preservesUnknown = props["x-kubernetes-preserve-unknown-fields"] === true;
    this.isEmbedded = props["x-kubernetes-embedded-resource"] === true;
    this.listType = props["x-kubernetes-list-type"];
    this.listMapKeys = props["x-kubernetes-list-map-keys"] ?? NO_TYPES;
    this.mapType = props["x-kubernetes-map-type"];
    this.rules = filled(props["x-kubernetes-validations"]);
    this.hasDefaults = this.#some((node) => node.defaultValue !== undefined || node.hasDefaults);
    this.defaulted = this.hasDefaults
      ? Array.from(this.properties ?? [], ([name, node]) => ({ name, node })).filter(
          ({ node }) => node.hasDefaults || node.defaultValue !== undefined,
        )
      : undefined;
    this.hasKeyedLists =
      this.listType === "map" || this.listType === "set" || this.#some((node) => node.hasKeyedLists);
    this.hasEmbedded = this.isEmbedded || this.#some((node) => node.hasEmbedded);
    this.hasRules = this.rules !== undefined || this.#some((node) => node.hasRules);
  }

  /** The schema of a property of this value. */
  child(name: string): SchemaNode | undefined {
    return this.properties?.get(name) ?? this.additional;
  }

  /** Whether `enum` names the value. */
  isInEnum(value: JsonValue): boolean {
    if (typeof value === "object") {
      this.#enumObjects ??= new JsonSet(this.enum);
      return this.#enumObjects.has(value);
    }
    this.#enumSet ??= new Set(this.enum);
    return this.#enumSet.has(value);
  }

  #some(test: (node: SchemaNode) => boolean): boolean {
    if (this.additional !== undefined && test(this.additional)) return true;
    if (this.items !== undefined && test(this.items)) return true;
    if (this.properties === undefined) return false;
    for (const node of this.properties.values()) if (test(node)) return true;
    return false;
  }
}

function typesOf(props: SchemaProps): readonly string[] {
  if (props["x-kubernetes-int-or-string"]) return INT_OR_STRING;
  return props.type ? [props.type] : NO_TYPES;
}

/** A format that does not apply to the type is only documentation. */
function enforcedFormat({ format = "" }: SchemaProps, types: readonly string[], gates: FeatureGates): string {
  if (format === "") return "";
  const type = types.length === 1 ? types[0] : "";
  if (type === "" || type === "string") return isStringFormat(format, gates) ? format : "";
  if (!gates.hasChange("NumberRangesEnforced")) return "";
  if (type === "integer") return format === "int32" || format === "int64" ? format : "";
  if (type === "number") return format === "float" || format === "double" ? format : "";
  return "";
}

function nodesByName(
  properties: Readonly<Record<string, SchemaProps>> | undefined,
  gates: FeatureGates,
): ReadonlyMap<string, SchemaNode> | undefined {
  if (properties === undefined) return undefined;
  const nodes = new Map<string, SchemaNode>();
  for (const name in properties) nodes.set(name, new SchemaNode(properties[name]!, gates));
  return nodes.size === 0 ? undefined : nodes;
}

function filled<T>(list: readonly T[] | undefined): readonly T[] | undefined {
  return list === undefined || list.length === 0 ? undefined : list;
}

function limitsOf(props: SchemaProps): ValueLimits | undefined {
  const { minimum, maximum, multipleOf, minLength, maxLength, pattern } = props;
  const { minItems, maxItems, minProperties, maxProperties } = props;
  const values = [minimum, maximum, multipleOf, minLength, maxLength, pattern || undefined];
  const counts = [minItems, maxItems, minProperties, maxProperties];
  if ([...values, ...counts].every((value) => value === undefined)) return undefined;
  return {
    minimum: doubleOf(minimum),
    exclusiveMinimum: props.exclusiveMinimum === true,
    maximum: doubleOf(maximum),
    exclusiveMaximum: props.exclusiveMaximum === true,
    multipleOf: doubleOf(multipleOf),
    minLength: doubleOf(minLength),
    maxLength: doubleOf(maxLength),
    pattern: pattern ? compilePattern(pattern) : undefined,
    minItems: doubleOf(minItems),
    maxItems: doubleOf(maxItems),
    minProperties: doubleOf(minProperties),
    maxProperties: doubleOf(maxProperties),
  };
}

function doubleOf(value: number | bigint | undefined): number | undefined {
  return value === undefined ? undefined : Number(value);
}

function junctorsOf({ allOf, anyOf, oneOf, not }: SchemaProps, gates: FeatureGates): Junctors | undefined {
  if (!allOf?.length && !anyOf?.length && !oneOf?.length && not === undefined) return undefined;
  return {
    allOf: nodesOf(allOf, gates),
    anyOf: nodesOf(anyOf, gates),
    oneOf: nodesOf(oneOf, gates),
    not: not && new SchemaNode(not, gates),
  };
}

function nodesOf(
  list: readonly SchemaProps[] | undefined,
  gates: FeatureGates,
): readonly SchemaNode[] | undefined {
  return filled(list?.map((props) => new SchemaNode(props, gates)));
}
