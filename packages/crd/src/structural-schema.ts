/**
 * Validates a structural schema: the types of all values are declared outside `allOf`, `anyOf`, `oneOf` and
 * `not`, which may only narrow what is there. Pruning, defaults and merging need that.
 */
import { type FieldError, forbidden, invalid, jsonEqual, ownField, required, textOf } from "@quorate/object";
import { CRD_ERRORS_MAX } from "./add-errors.ts";
import { patternError } from "./pattern.ts";
import { additionalPropertiesOf, itemsOf, type SchemaProps } from "./schema-props.ts";

type Level = "root" | "item" | "field";

const INT_OR_STRING_ANY_OF = [{ type: "integer" }, { type: "string" }];
const NO_TYPE: Readonly<Record<Level, string>> = {
  root: "must not be empty at the root",
  item: "must not be empty for specified array items",
  field: "must not be empty for specified object fields",
};
const EMBEDDED = "x-kubernetes-embedded-resource";
const PRESERVES = "x-kubernetes-preserve-unknown-fields";
const INT_OR_STRING = "x-kubernetes-int-or-string";

/** What a schema may not have below a junctor, and the error message. */
const NOT_NESTED: readonly (readonly [keyof SchemaProps & string, string])[] = [
  ["type", "must be empty to be structural"],
  ["additionalProperties", "must be undefined to be structural"],
  ["default", "must be undefined to be structural"],
  ["title", "must be empty to be structural"],
  ["description", "must be empty to be structural"],
  ["nullable", "must be false to be structural"],
  [PRESERVES, "must be false to be structural"],
  [EMBEDDED, "must be false to be structural"],
  [INT_OR_STRING, "must be false to be structural"],
  ["x-kubernetes-list-map-keys", "must be empty to be structural"],
  ["x-kubernetes-list-type", "must be undefined to be structural"],
  ["x-kubernetes-map-type", "must be undefined to be structural"],
  ["x-kubernetes-validations", "must be empty to be structural"],
];

/** Field errors sorted by message; `path` is the schema's. */
export function validateStructural(schema: SchemaProps, path: string): FieldError[] {
  const rules = new StructuralRules();
  rules.schema(schema, "root", path);
  rules.complete(schema, schema, path, path);
  return rules.errors.sort((a, b) => (textOf(a) < textOf(b) ? -1 : 1));
}

class StructuralRules {
  readonly errors: FieldError[] = [];

  schema(schema: SchemaProps, level: Level, path: string): void {
    const { type = "", properties = {} } = schema;
    const items = itemsOf(schema);
    if (type === "array" && items === undefined) this.#add(required(`${path}.items`, "must be specified"));
    if (items !== undefined) this.schema(items, "item", `${path}.items`);
    for (const name in properties) this.schema(properties[name]!, "field", `${path}.properties[${name}]`);
    if (schema.additionalProperties !== undefined && level === "root") {
      this.#add(forbidden(`${path}.additionalProperties`, "must not be used at the root"));
    }
    const additional = additionalPropertiesOf(schema);
    if (additional !== undefined) this.schema(additional, "field", `${path}.additionalProperties`);
    this.#extensions(schema, path);
    this.#junctors(schema, path, true);
    this.#type(schema, level, path);
    this.#typeFields(schema, level, path);
    if (level === "root" && type !== "" && type !== "object") {
      this.#add(invalid(`${path}.type`, type, "must be object at the root"));
    }
  }

  #type(schema: SchemaProps, level: Level, path: string): void {
    const { type = "" } = schema;
    const isEmbedded = schema[EMBEDDED] === true;
    if (isEmbedded && type !== "object") {
      const text = `must be object if ${EMBEDDED} is true`;
      this.#add(type === "" ? required(`${path}.type`, text) : invalid(`${path}.type`, type, text));
    } else if (type === "" && !schema[INT_OR_STRING] && !schema[PRESERVES]) {
      this.#add(required(`${path}.type`, NO_TYPE[level]));
    }
    if (isEmbedded && schema.additionalProperties !== undefined) {
      this.#add(forbidden(`${path}.additionalProperties`, `must not be used if ${EMBEDDED} is set`));
    }
    if (isEmbedded && !schema[PRESERVES] && Object.keys(schema.properties ?? {}).length === 0) {
      const text = `must not be empty if ${EMBEDDED} is true without ${PRESERVES}`;
      this.#add(required(`${path}.properties`, text));
    }
  }

  /** Schemas of whole objects may narrow the name in their metadata, and nothing else there. */
  #typeFields({ properties = {}, ...schema }: SchemaProps, level: Level, path: string): void {
    if (level !== "root" && schema[EMBEDDED] !== true) return;
    for (const name of ["kind", "apiVersion"]) {
      const type = properties[name]?.type ?? "";
      if (properties[name] === undefined || type === "string") continue;
      this.#add(invalid(`${path}.properties[${name}].type`, type, "must be string"));
    }
    const { metadata } = properties;
    if (metadata === undefined) return;
    const at = `${path}.properties[metadata]`;
    if (metadata.type !== "object") this.#add(invalid(`${at}.type`, metadata.type ?? "", "must be object"));
    if (level === "root" && !narrowsNamesAlone(metadata)) {
      const text =
        "must not specify anything other than name and generateName, but metadata is implicitly specified";
      this.#add(forbidden(at, text));
    }
  }

  #extensions(schema: SchemaProps, path: string): void {
    if (!schema[INT_OR_STRING]) return;
    for (const other of [PRESERVES, EMBEDDED] as const) {
      if (!schema[other]) continue;
      this.#add(invalid(`${path}.${other}`, true, `must be false if ${INT_OR_STRING} is true`));
    }
  }

  #junctors(schema: SchemaProps, path: string, mayAllowBoth: boolean): void {
    const isBoth = (anyOf: readonly SchemaProps[] | undefined) =>
      mayAllowBoth && jsonEqual(anyOf as never, INT_OR_STRING_ANY_OF as never);
    const { anyOf = [], allOf = [], oneOf = [], not, pattern = "" } = schema;
    if (!isBoth(anyOf))
      anyOf.forEach((one, i) => {
        this.#nested(one, `${path}.anyOf[${i}]`, false);
      });
    allOf.forEach((one, i) => {
      this.#nested(one, `${path}.allOf[${i}]`, i === 0 && isBoth(one.anyOf));
    });
    oneOf.forEach((one, i) => {
      this.#nested(one, `${path}.oneOf[${i}]`, false);
    });
    if (not !== undefined) this.#nested(not, `${path}.not`, false);
    const error = pattern === "" ? undefined : patternError(pattern);
    if (error !== undefined) {
      const text = `must be a valid regular expression, but isn't: ${error}`;
      this.#add(invalid(`${path}.pattern`, pattern, text));
    }
  }

  #nested(schema: SchemaProps, path: string, mayAllowBoth: boolean): void {
    this.#junctors(schema, path, mayAllowBoth);
    const items = itemsOf(schema);
    if (items !== undefined) this.#nested(items, `${path}.items`, false);
    const { properties = {} } = schema;
    for (const name in properties) this.#nested(properties[name]!, `${path}.properties[${name}]`, false);
    for (const [key, text] of NOT_NESTED) {
      if (isSet(schema[key])) this.#add(forbidden(`${path}.${key}`, text));
    }
    if (properties.metadata !== undefined) {
      this.#add(forbidden(`${path}.properties[metadata]`, "must not be specified in a nested context"));
    }
  }

  /** Every field that a junctor mentions must also be specified outside of it. */
  complete(narrowing: SchemaProps, schema: SchemaProps, at: string, from: string): void {
    const { not, allOf = [], anyOf = [], oneOf = [] } = narrowing;
    if (not !== undefined) this.#completeNested(not, schema, at, `${from}.not`);
    allOf.forEach((one, i) => {
      this.#completeNested(one, schema, at, `${from}.allOf[${i}]`);
    });
    anyOf.forEach((one, i) => {
      this.#completeNested(one, schema, at, `${from}.anyOf[${i}]`);
    });
    oneOf.forEach((one, i) => {
      this.#completeNested(one, schema, at, `${from}.oneOf[${i}]`);
    });
  }

  #completeNested(narrowing: SchemaProps, schema: SchemaProps, at: string, from: string): void {
    this.complete(narrowing, schema, at, from);
    const items = itemsOf(narrowing);
    if (items !== undefined) this.#completePart(items, itemsOf(schema), `${at}.items`, `${from}.items`);
    const { properties = {} } = narrowing;
    for (const name in properties) {
      const part = `.properties[${name}]`;
      this.#completePart(properties[name]!, ownField(schema.properties, name), at + part, from + part);
    }
  }

  #completePart(narrowing: SchemaProps, schema: SchemaProps | undefined, at: string, from: string): void {
    if (schema !== undefined) this.#completeNested(narrowing, schema, at, from);
    else this.#add(required(at, `because it is defined in ${from}`));
  }

  #add(error: FieldError): void {
    if (this.errors.length < CRD_ERRORS_MAX) this.errors.push(error);
  }
}

function isSet(value: unknown): boolean {
  if (value === undefined || value === false || value === "" || value === null) return false;
  return !Array.isArray(value) || value.length > 0;
}

function narrowsNamesAlone({
  type: _type,
  default: _default,
  properties = {},
  ...rest
}: SchemaProps): boolean {
  const names = Object.keys(properties);
  return (
    names.every((name) => name === "name" || name === "generateName") && !Object.values(rest).some(isSet)
  );
}
