/**
 * Validation of a schema's defaults: they must be valid against it and have no unknown fields. A default
 * for a resource's kind, apiVersion or metadata, or for a part of that, must leave the resource valid.
 */
import { type FieldError, invalid, isObject, type JsonObject, type JsonValue, textOf } from "@quorate/object";
import { DecodeError, parseType, type TypeTable } from "@quorate/schema";
import tables from "@quorate/schema/types.json" with { type: "json" };
import { addErrors } from "./add-errors.ts";
import { validateEmbedded, validateTypeAndMetadata } from "./embedded-objects.ts";
import { metadataReader } from "./metadata-reader.ts";
import { type ReadMetadata, TYPE_FIELDS, ValueReader } from "./read-value.ts";
import type { SchemaNode } from "./schema-node.ts";
import { validateValue } from "./validate-value.ts";

/** The smallest resource that has a value at some place of its kind, apiVersion or metadata. */
type Surround = (value: JsonValue) => JsonObject;

const asResource: Surround = (value) => ({ apiVersion: "v1", kind: "Any", ...(value as JsonObject) });

let readMetadata: ReadMetadata | undefined;

/** Field errors of all defaults of a whole object; `path` is its schema's own. */
export function validateDefaults(root: SchemaNode, path: string): FieldError[] {
  const walk = (node: SchemaNode, at: string, given: Surround | undefined): FieldError[] => {
    const isResource = node === root || node.isEmbedded;
    const surround = isResource ? undefined : given;
    const errors = validateDefault(node, `${at}.default`, surround, node === root);
    if (!node.hasDefaults) return errors;
    if (node.items !== undefined) {
      addErrors(errors, walk(node.items, `${at}.items`, surround && ((value) => surround([value]))));
    }
    for (const [name, property] of node.properties ?? []) {
      const outer = isResource && TYPE_FIELDS.has(name) ? asResource : surround;
      const inner: Surround | undefined = outer && ((value) => outer({ [name]: value }));
      addErrors(errors, walk(property, `${at}.properties[${name}]`, inner));
    }
    return errors;
  };
  return walk(root, path, undefined);
}

function validateDefault(
  node: SchemaNode,
  path: string,
  surround: Surround | undefined,
  isRoot: boolean,
): FieldError[] {
  const value = node.defaultValue;
  if (value === undefined) return [];
  if (surround !== undefined) {
    const texts = resourceErrors(surround(structuredClone(value)), "").map(textOf);
    if (texts.length === 0) return validateValue(node, value, undefined, path);
    const text = texts.length === 1 ? texts[0] : `[${texts.join(", ")}]`;
    return [invalid(path, value, `must result in valid metadata: ${text}`)];
  }
  const errors: FieldError[] = [];
  const reader = new ValueReader(() => []);
  reader.value(structuredClone(value), node);
  if (reader.unknown.length > 0) errors.push(invalid(path, value, "must not have unknown fields"));
  const copy = structuredClone(value);
  const ofObjects =
    isRoot && isObject(copy)
      ? resourceErrors(copy, path)
      : validateEmbedded(node, copy, path, resourceErrors);
  return errors.concat(ofObjects.length > 0 ? ofObjects : validateValue(node, value, undefined, path));
}

/** Decodes the metadata in place first: unlike a request's, that of a default may have any types. */
function resourceErrors(object: JsonObject, path: string): FieldError[] {
  readMetadata ??= metadataReader({ resolve: builtinStruct });
  const { metadata } = object;
  try {
    readMetadata(object, "");
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return [invalid(path === "" ? "metadata" : `${path}.metadata`, metadata, error.message)];
  }
  return validateTypeAndMetadata(object, path);
}

function builtinStruct(name: string): TypeTable {
  return parseType(name, (tables.types as Record<string, string>)[name]!, builtinStruct);
}
