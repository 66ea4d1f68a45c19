/** Validation of a schema's defaults: they must be valid against it and have no unknown fields. */
import { type FieldError, invalid, isObject } from "@quorate/object";
import { addErrors } from "./add-errors.ts";
import { validateEmbedded, validateTypeAndMetadata } from "./embedded-objects.ts";
import { ValueReader } from "./read-value.ts";
import type { SchemaNode } from "./schema-node.ts";
import { validateValue } from "./validate-value.ts";

/** Field errors of all defaults of a whole object; `path` is its schema's own. */
export function validateDefaults(root: SchemaNode, path: string): FieldError[] {
  const walk = (node: SchemaNode, at: string, isInMetadata: boolean): FieldError[] => {
    const errors = validateDefault(node, `${at}.default`, isInMetadata, node === root);
    if (!node.hasDefaults) return errors;
    if (node.items !== undefined) addErrors(errors, walk(node.items, `${at}.items`, isInMetadata));
    for (const [name, property] of node.properties ?? []) {
      const isMetadata = name === "metadata" && (node === root || node.isEmbedded);
      addErrors(errors, walk(property, `${at}.properties[${name}]`, isInMetadata || isMetadata));
    }
    return errors;
  };
  return walk(root, path, false);
}

/** Metadata has fields that no schema needs to name. */
function validateDefault(
  node: SchemaNode,
  path: string,
  isInMetadata: boolean,
  isRoot: boolean,
): FieldError[] {
  const value = node.defaultValue;
  if (value === undefined) return [];
  const errors: FieldError[] = [];
  const reader = new ValueReader(() => []);
  if (!isInMetadata) reader.value(structuredClone(value), node);
  if (reader.unknown.length > 0) errors.push(invalid(path, value, "must not have unknown fields"));
  const ofObjects =
    isRoot && isObject(value) ? validateTypeAndMetadata(value, path) : validateEmbedded(node, value, path);
  return errors.concat(ofObjects.length > 0 ? ofObjects : validateValue(node, value, undefined, path));
}
