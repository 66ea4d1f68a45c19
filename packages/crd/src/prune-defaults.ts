/**
 * Reads a schema's defaults as the same values would be read in a request. CRD validation rejects unknown
 * fields in a default, except in the metadata of an embedded resource: those are dropped here, as are its
 * empty values.
 */
import { isObject, type JsonObject, type JsonValue, ownField } from "@quorate/object";
import { type ReadMetadata, ValueReader } from "./read-value.ts";
import type { SchemaNode } from "./schema-node.ts";
import { additionalPropertiesOf, itemsOf, type SchemaProps } from "./schema-props.ts";

/** What is left of a value at some place of an object. */
type Prune = (value: JsonValue) => JsonValue | undefined;

/** A copy of `schema` with pruned defaults; `root` is its compiled form. */
export function pruneDefaults(schema: SchemaProps, root: SchemaNode, read: ReadMetadata): SchemaProps {
  return withPruned(schema, (value) => {
    if (isObject(value)) new ValueReader(read, { keepsNulls: true }).root(value, root);
    return value;
  });
}

function withPruned(props: SchemaProps, prune: Prune): SchemaProps {
  const items = itemsOf(props);
  const additional = additionalPropertiesOf(props);
  const properties = Object.entries(props.properties ?? {}).map(
    ([name, property]) => [name, withPruned(property, inField(prune, name))] as const,
  );
  return {
    ...props,
    ...(props.default !== undefined && { default: prune(structuredClone(props.default)) ?? null }),
    ...(items && { items: withPruned(items, inList(prune)) }),
    ...(additional && { additionalProperties: withPruned(additional, inField(prune, "*")) }),
    properties: Object.fromEntries(properties),
  };
}

function inField(prune: Prune, name: string): Prune {
  return (value) => {
    const object = prune({ [name]: value });
    return isObject(object) ? ownField(object as JsonObject, name) : undefined;
  };
}

function inList(prune: Prune): Prune {
  return (value) => {
    const list = prune([value]);
    return Array.isArray(list) ? list[0] : undefined;
  };
}
