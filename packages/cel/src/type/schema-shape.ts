/**
 * Types and sizes from an OpenAPI v3 schema, as in a CRD. Sizes are what fits into a request where the schema
 * sets no limit.
 */

import { type Int64, objectJson } from "@quorate/object";
import { CelError } from "../value/cel-error.ts";
import { CelMap, identityOf, isJsonObject, type JsonObject } from "../value/collection.ts";
import { oncePerRun, spend } from "../value/effort.ts";
import { JsonStruct } from "../value/json-struct.ts";
import { KeyedList } from "../value/keyed-list.ts";
import { doubleOf } from "../value/number.ts";
import { parseOpenApiDuration } from "../value/openapi-duration.ts";
import { Optional } from "../value/optional.ts";
import { Timestamp } from "../value/time.ts";
import { escapeName } from "./names.ts";
import type { Field, Shape } from "./shape.ts";
import {
  BOOL,
  BYTES,
  DOUBLE,
  DURATION,
  DYN,
  INT,
  listOf,
  mapOf,
  optionalOf,
  STRING,
  struct,
  TIMESTAMP,
  type Type,
} from "./type.ts";

/** The part of a schema that is read; the rest is ignored. */
export interface Schema {
  readonly type?: string;
  readonly format?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: boolean | Schema;
  readonly items?: Schema;
  readonly required?: readonly string[];
  readonly enum?: readonly unknown[];
  readonly default?: unknown;
  readonly maxLength?: Int64;
  readonly maxItems?: Int64;
  readonly maxProperties?: Int64;
  readonly "x-kubernetes-int-or-string"?: boolean;
  readonly "x-kubernetes-embedded-resource"?: boolean;
  readonly "x-kubernetes-list-type"?: string;
  readonly "x-kubernetes-list-map-keys"?: readonly string[];
}

/** How to interpret a schema. */
export interface ShapeOptions {
  /**
   * Whether this is a whole object of the API: then its kind, apiVersion, name and generateName can be
   * read.
   */
  readonly isResource?: boolean;
  /** The name of the type in errors. */
  readonly name?: string;
}

const REQUEST_BYTES_MAX = 3 * 1024 * 1024;
/** Without the quotes, brackets or braces around a value. */
const CONTENT_BYTES_MAX = REQUEST_BYTES_MAX - 2;

/**
 * The shape of a schema, or undefined where expressions can't see it: without a type, or a list whose items
 * have none.
 */
export function shapeOfSchema(schema: Schema, options: ShapeOptions = {}): Shape | undefined {
  const { isResource = schema["x-kubernetes-embedded-resource"] ?? false, name = "selfType" } = options;
  if (schema["x-kubernetes-int-or-string"]) {
    return { type: DYN, maxElements: charactersMax(schema), minBytes: 1 };
  }
  switch (schema.type) {
    case "array":
      return listShape(schema, name);
    case "object":
      if (typeof schema.additionalProperties === "object" && !isResource) return mapShape(schema, name);
      return objectShape(isResource ? withMetadata(schema) : schema, name);
    case "string":
      return stringShape(schema);
    case "boolean":
      return { type: BOOL, maxElements: 0, minBytes: 4 };
    case "integer":
      return { type: INT, maxElements: 0, minBytes: 1 };
    case "number":
      return { type: DOUBLE, maxElements: 0, minBytes: 1, read: (json) => doubleOf(Number(json)) };
  }
  return undefined;
}

/** The same value where it may be missing: `optionalOldSelf`. JSON that is undefined is `optional.none()`. */
export function optionalShape(shape: Shape): Shape {
  const read = (json: unknown) => {
    if (json === undefined) return Optional.none;
    return new Optional(shape.read ? shape.read(json) : json);
  };
  return { type: optionalOf(shape.type), maxElements: shape.maxElements, minBytes: shape.minBytes, read };
}

const TEXT: Schema = { type: "string" };

function withMetadata(schema: Schema): Schema {
  const { kind, apiVersion, metadata } = schema.properties ?? {};
  const { name, generateName } = metadata?.properties ?? {};
  const isDeclared = [kind, apiVersion, name, generateName].every((field) => field?.type === "string");
  if (isDeclared && metadata?.type === "object") return schema;
  const properties = { name: TEXT, generateName: TEXT };
  const added = { kind: TEXT, apiVersion: TEXT, metadata: { type: "object", properties } };
  return { ...schema, properties: { ...schema.properties, ...added }, additionalProperties: undefined };
}

function charactersMax({ maxLength }: Schema): number {
  // A character takes up to four bytes, by which requests are measured.
  return maxLength === undefined ? CONTENT_BYTES_MAX : Math.max(0, Number(maxLength)) * 4;
}

function stringShape(schema: Schema): Shape {
  const time = (
    type: Type,
    maxElements: number,
    minBytes: number,
    parse: (text: string) => unknown,
  ): Shape => ({
    ...{ type, maxElements, minBytes },
    read: (json) =>
      parse(json as string) ?? new CelError(`Invalid ${schema.format} formatted string ${json}`),
  });
  switch (schema.format) {
    case "byte": {
      const maxElements =
        schema.maxLength === undefined ? CONTENT_BYTES_MAX : Math.max(0, Number(schema.maxLength));
      return { type: BYTES, maxElements, minBytes: 2, read: (json) => decodeBase64(json as string) };
    }
    case "duration":
      return time(DURATION, 32, 3, parseOpenApiDuration);
    case "date":
      return time(TIMESTAMP, 12, 12, (text) => Timestamp.parse(`${text}T00:00:00Z`));
    case "date-time":
      return time(TIMESTAMP, 32, 21, parseOpenApiTime);
  }
  if (schema.maxLength !== undefined || !schema.enum?.length) {
    return { type: STRING, maxElements: charactersMax(schema), minBytes: 2 };
  }
  const lengths = schema.enum.map((value) => (typeof value === "string" ? Buffer.byteLength(value) : 0));
  return { type: STRING, maxElements: Math.max(...lengths), minBytes: 2 };
}

function decodeBase64(text: string): Uint8Array | CelError {
  const isFine = text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
  return isFine
    ? new Uint8Array(Buffer.from(text, "base64"))
    : new CelError(`Invalid byte formatted string ${text}`);
}

/** RFC 3339, also in lower case, with a blank for the `T`, or without a zone. */
function parseOpenApiTime(text: string): Timestamp | undefined {
  const upper = text.toUpperCase().replace(" ", "T");
  return Timestamp.parse(upper) ?? Timestamp.parse(`${upper}Z`);
}

function listShape(schema: Schema, name: string): Shape | undefined {
  const element = schema.items && shapeOfSchema(schema.items, { name: `${name}.@idx` });
  if (!element) return undefined;
  const fitting = Math.floor(CONTENT_BYTES_MAX / (element.minBytes + 1));
  const maxElements = schema.maxItems === undefined ? fitting : Math.max(0, Number(schema.maxItems));
  const keyOf = keyOfItems(schema);
  const readItem = element.read;
  const shape = { type: listOf(element.type), maxElements, minBytes: 2, element };
  if (!keyOf && !readItem) return shape;
  const toList = (json: unknown[]) => {
    spend(json.length);
    const items = readItem ? json.map((item) => (item === null ? null : readItem(item))) : json;
    return keyOf ? KeyedList.withKey(items, keyOf) : items;
  };
  const listIn = oncePerRun(toList, (list) => list.length);
  const read = (json: unknown) =>
    Array.isArray(json)
      ? listIn(json)
      : new CelError("invalid data, expected an array for the provided schema");
  return { ...shape, read };
}

/** What identifies items of a set or of a map by fields. */
function keyOfItems(schema: Schema): ((item: unknown) => unknown) | undefined {
  const type = schema["x-kubernetes-list-type"];
  if (type === "set") return scalarKey;
  if (type !== "map") return undefined;
  const names = (schema["x-kubernetes-list-map-keys"] ?? []).map((key) => escapeName(key) ?? key);
  return (item) => {
    const values = names.map((name) => (item instanceof JsonStruct ? scalarKey(item.get(name)) : undefined));
    return values.length === 1 ? values[0] : objectJson(values);
  };
}

/** Whole doubles, times and bytes are objects, which a `Map` tells apart even where they are equal. */
function scalarKey(value: unknown): unknown {
  const key = identityOf(value);
  return typeof key === "object" ? String(key) : key;
}

function mapShape(schema: Schema, name: string): Shape | undefined {
  const element = shapeOfSchema(schema.additionalProperties as Schema, { name: `${name}.@elem` });
  if (!element) return undefined;
  // Two bytes for the shortest key, four for its punctuation.
  const fitting = Math.floor(CONTENT_BYTES_MAX / (element.minBytes + 6));
  const maxElements =
    schema.maxProperties === undefined ? fitting : Math.max(0, Number(schema.maxProperties));
  const shape = { type: mapOf(STRING, element.type), maxElements, minBytes: 2, element };
  const readValue = element.read;
  if (!readValue) return shape;
  const toMap = (json: JsonObject) => {
    const map = new CelMap();
    const entries = Object.entries(json);
    spend(entries.length);
    for (const [key, value] of entries) map.set(key, value === null ? null : readValue(value));
    return map;
  };
  const mapIn = oncePerRun(toMap, (map) => map.size);
  const read = (json: unknown) =>
    isJsonObject(json) ? mapIn(json) : new CelError("invalid data, expected a map for the provided schema");
  return { ...shape, read };
}

function objectShape(schema: Schema, name: string): Shape {
  const fields = new Map<string, Field>();
  const required = new Set(schema.required);
  const untypedKeys = new Set<string>();
  let minBytes = 2;
  for (const [key, property] of Object.entries(schema.properties ?? {})) {
    const written = escapeName(key);
    const shape = shapeOfSchema(property, { name: `${name}.${written ?? key}` });
    if (!shape) {
      untypedKeys.add(key);
      continue;
    }
    if (written === undefined) untypedKeys.add(key);
    else fields.set(written, { key, shape });
    if (required.has(key) && property.default === undefined) {
      minBytes += Buffer.byteLength(key) + shape.minBytes + 4;
    }
  }
  const type = struct(name, (field) => (fields.get(field) ?? fields.get(`__${field}__`))?.shape.type);
  const shape: Shape = {
    type,
    maxElements: 0,
    minBytes,
    fields,
    untypedKeys,
    read: (json) => readObject(json, shape),
  };
  return shape;
}

function readObject(json: unknown, shape: Shape): unknown {
  if (isJsonObject(json)) return new JsonStruct(json, shape);
  return json === null ? null : new CelError("invalid data, expected a map for the provided schema");
}
