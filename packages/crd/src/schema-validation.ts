/** Validation of each node of a CRD's schema, apart from the structural checks. */
import { type FieldError, forbidden, invalid, notSupported, ownField, required } from "@quorate/object";
import { findField } from "./field-path.ts";
import { additionalPropertiesOf, itemsOf, type RuleProps, type SchemaProps } from "./schema-props.ts";

const TYPES = ["array", "boolean", "integer", "number", "object", "string"];
const REASONS = ["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"];
const TYPE_FIELDS: ReadonlySet<string> = new Set(["metadata", "kind", "apiVersion"]);
const UNSUPPORTED = [
  "additionalItems",
  "patternProperties",
  "definitions",
  "dependencies",
  "$ref",
] as const satisfies readonly (keyof SchemaProps)[];
const LIST_TYPE = "x-kubernetes-list-type";
const MAP_TYPE = "x-kubernetes-map-type";
const MAP_KEYS = "x-kubernetes-list-map-keys";

/** The position of a schema node, as far as it affects what is allowed. */
interface Place {
  readonly isRoot: boolean;
  readonly isInMetadata: boolean;
  /** Why no default is allowed here; "" where one may. */
  readonly noDefault: string;
}

/** Field errors of a whole schema; `path` is its own. */
export function validateSchema(schema: SchemaProps, path: string): FieldError[] {
  const errors: FieldError[] = [];
  check(schema, path, { isRoot: true, isInMetadata: false, noDefault: "" }, errors);
  return errors;
}

function check(schema: SchemaProps, path: string, place: Place, errors: FieldError[]): void {
  checkValue(schema, path, place, errors);
  const inner: Place = { ...place, isRoot: false };
  const visit = (part: SchemaProps | undefined, at: string, of = inner): void => {
    if (part !== undefined) check(part, path + at, of, errors);
  };
  const additional = schema.additionalProperties;
  const properties = schema.properties ?? {};
  if (additional !== undefined) {
    if (Object.keys(properties).length > 0 && additional !== true) {
      const text = "additionalProperties and properties are mutual exclusive";
      errors.push(forbidden(`${path}.additionalProperties`, text));
    }
    const noDefault = "inside additionalProperties applying to object metadata";
    visit(
      additionalPropertiesOf(schema),
      ".additionalProperties",
      place.isInMetadata ? { ...inner, noDefault } : inner,
    );
  }
  const isWhole = place.isRoot || schema["x-kubernetes-embedded-resource"] === true;
  for (const name in properties) {
    const isType = isWhole && TYPE_FIELDS.has(name);
    const noDefault = isType && place.isRoot ? `in top-level ${name}` : place.noDefault;
    const of = isType ? { ...inner, isInMetadata: true, noDefault } : inner;
    visit(properties[name], `.properties[${name}]`, of);
  }
  visit(schema.not, ".not");
  for (const key of ["allOf", "oneOf", "anyOf"] as const) {
    schema[key]?.forEach((one, i) => {
      visit(one, `.${key}[${i}]`);
    });
  }
  for (const name in schema.definitions) {
    visit(schema.definitions[name] as SchemaProps, `.definitions[${name}]`);
  }
  visit(itemsOf(schema), ".items");
  checkLists(schema, path, errors);
  schema["x-kubernetes-validations"]?.forEach((rule, i) => {
    checkRule(schema, rule, `${path}.x-kubernetes-validations[${i}]`, errors);
  });
}

function checkValue(schema: SchemaProps, path: string, place: Place, errors: FieldError[]): void {
  const { type = "" } = schema;
  if (type !== "" && !TYPES.includes(type)) errors.push(notSupported(`${path}.type`, type, TYPES));
  if (schema.default !== undefined && schema.default !== null && place.noDefault !== "") {
    errors.push(forbidden(`${path}.default`, `must not be set ${place.noDefault}`));
  }
  if (schema.id) errors.push(forbidden(`${path}.id`, "id is not supported"));
  for (const key of UNSUPPORTED) {
    if (schema[key] !== undefined) errors.push(forbidden(`${path}.${key}`, `${key} is not supported`));
  }
  if (type === "null") {
    errors.push(forbidden(`${path}.type`, "type cannot be set to null, use nullable as an alternative"));
  }
  if (Array.isArray(schema.items)) {
    errors.push(forbidden(`${path}.items`, "items must be a schema object and not an array"));
  }
  if (place.isInMetadata && schema["x-kubernetes-embedded-resource"]) {
    const text = "must not be used inside of resource meta";
    errors.push(forbidden(`${path}.x-kubernetes-embedded-resource`, text));
  }
  if (schema.uniqueItems) {
    const text = "uniqueItems cannot be set to true since the runtime complexity becomes quadratic";
    errors.push(forbidden(`${path}.uniqueItems`, text));
  }
  if (schema["x-kubernetes-preserve-unknown-fields"] === false) {
    errors.push(invalid(`${path}.x-kubernetes-preserve-unknown-fields`, false, "must be true or undefined"));
  }
}

function checkLists(schema: SchemaProps, path: string, errors: FieldError[]): void {
  const { type = "", [LIST_TYPE]: listType, [MAP_TYPE]: mapType, [MAP_KEYS]: keys = [] } = schema;
  if (mapType !== undefined) {
    requireType(type, "object", MAP_TYPE, path, errors);
    if (mapType !== "atomic" && mapType !== "granular") {
      errors.push(notSupported(`${path}.${MAP_TYPE}`, mapType, ["atomic", "granular"]));
    }
  }
  if (listType !== undefined && type !== "array") requireType(type, "array", LIST_TYPE, path, errors);
  else if (listType === "set") checkSet(itemsOf(schema), path, errors);
  if (listType !== undefined && !["atomic", "set", "map"].includes(listType)) {
    errors.push(notSupported(`${path}.${LIST_TYPE}`, listType, ["atomic", "set", "map"]));
  }
  if (keys.length > 0 && listType !== "map") {
    const text = `must be map if ${MAP_KEYS} is non-empty`;
    const field = `${path}.${LIST_TYPE}`;
    errors.push(listType === undefined ? required(field, text) : invalid(field, listType, text));
  }
  if (listType === "map") checkMap(schema, keys, path, errors);
  if (listType === "set" || listType === "map") checkKeys(schema, listType, keys, path, errors);
}

function requireType(
  type: string,
  wanted: string,
  because: string,
  path: string,
  errors: FieldError[],
): void {
  if (type === wanted) return;
  const text = `must be ${wanted} if ${because} is specified`;
  errors.push(type === "" ? required(`${path}.type`, text) : invalid(`${path}.type`, type, text));
}

function checkSet(items: SchemaProps | undefined, path: string, errors: FieldError[]): void {
  const text = `must be atomic as item of a list with ${LIST_TYPE}=set`;
  const listType = items?.[LIST_TYPE];
  if (items?.type === "array" && listType !== undefined && listType !== "atomic") {
    errors.push(invalid(`${path}.items.${LIST_TYPE}`, listType, text));
  }
  if (items?.type === "object" && items[MAP_TYPE] !== "atomic") {
    errors.push(invalid(`${path}.items.${MAP_TYPE}`, listType ?? null, text));
  }
}

function checkMap(schema: SchemaProps, keys: readonly string[], path: string, errors: FieldError[]): void {
  const field = `${path}.${MAP_KEYS}`;
  if (keys.length === 0) errors.push(required(field, `must not be empty if ${LIST_TYPE} is map`));
  if (schema.items === undefined) {
    errors.push(required(`${path}.items`, `must have a schema if ${LIST_TYPE} is map`));
    return;
  }
  const items = itemsOf(schema);
  if (items === undefined) return;
  if (items.type !== "object") {
    const text = `must be object if parent array's ${LIST_TYPE} is map`;
    errors.push(invalid(`${path}.items.type`, items.type ?? "", text));
    return;
  }
  const seen = new Set<string>();
  for (const key of keys) {
    const type = ownField(items.properties, key)?.type;
    if (ownField(items.properties, key) === undefined) {
      errors.push(invalid(field, keys, "entries must all be names of item properties"));
    } else if (type === "array" || type === "object") {
      const text = `must be a scalar type if parent array's ${LIST_TYPE} is map`;
      errors.push(invalid(`${path}.items.properties[${key}].type`, items.type, text));
    }
    if (seen.has(key)) errors.push(invalid(field, keys, "must not contain duplicate entries"));
    seen.add(key);
  }
}

/** Items of set and map lists can't be null, and their keys must be required or defaulted. */
function checkKeys(
  schema: SchemaProps,
  listType: string,
  keys: readonly string[],
  path: string,
  errors: FieldError[],
): void {
  const items = itemsOf(schema);
  if (items === undefined) return;
  if (items.nullable) {
    errors.push(forbidden(`${path}.items.nullable`, `cannot be nullable when ${LIST_TYPE} is ${listType}`));
  }
  if (listType !== "map") return;
  const needed = new Set(items.required);
  for (const key of keys) {
    const property = ownField(items.properties, key);
    if (property === undefined) continue;
    const field = `${path}.items.properties[${key}]`;
    const because = `this property is in ${MAP_KEYS}, so it`;
    if (!needed.has(key) && property.default === undefined) {
      errors.push(required(`${field}.default`, `${because} must have a default or be a required property`));
    }
    if (property.nullable) errors.push(forbidden(`${field}.nullable`, `${because} cannot be nullable`));
  }
}

const LINE_BREAK = /[\n\r]/;

function checkRule(schema: SchemaProps, given: RuleProps, path: string, errors: FieldError[]): void {
  const { rule = "", message = "", messageExpression = "", reason, fieldPath = "" } = given;
  if (rule.trim() === "") errors.push(required(`${path}.rule`, "rule is not specified"));
  else if (message !== "" && message.trim() === "") {
    errors.push(invalid(`${path}.message`, message, "must be non-empty if specified"));
  } else if (LINE_BREAK.test(message.trim())) {
    errors.push(invalid(`${path}.message`, message, "must not contain line breaks"));
  } else if (LINE_BREAK.test(rule.trim()) && message.trim() === "") {
    errors.push(required(`${path}.message`, "message must be specified if rule contains line breaks"));
  }
  if (messageExpression !== "" && messageExpression.trim() === "") {
    const text = "messageExpression must be non-empty if specified";
    errors.push(required(`${path}.messageExpression`, text));
  }
  if (reason !== undefined && !REASONS.includes(reason)) {
    errors.push(notSupported(`${path}.reason`, reason, REASONS));
  }
  if (fieldPath === "") return;
  if (fieldPath.trim() === "") {
    errors.push(invalid(`${path}.fieldPath`, fieldPath, "must be non-empty if specified"));
  }
  if (LINE_BREAK.test(fieldPath)) {
    errors.push(invalid(`${path}.fieldPath`, fieldPath, "must not contain line breaks"));
  }
  try {
    findField(fieldPath, schema, true);
  } catch {
    errors.push(invalid(`${path}.fieldPath`, fieldPath, "must be a valid path"));
  }
}
