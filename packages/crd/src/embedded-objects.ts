/** Validation of embedded resources (`x-kubernetes-embedded-resource`): kind, apiVersion and metadata. */
import {
  checkDns1035Label,
  type FieldError,
  invalid,
  type JsonObject,
  type JsonValue,
  type ObjectMeta,
  required,
} from "@quorate/object";
import { parseApiVersion, pathSegmentName, validateMetadata } from "@quorate/schema";
import { addErrors } from "./add-errors.ts";
import type { SchemaNode } from "./schema-node.ts";

const MIXED_CASE = "may have mixed case, but should otherwise match: ";

/** Field errors of kind, apiVersion and metadata of the objects inside of `value`; `path` is its own. */
export function validateEmbedded(
  node: SchemaNode | undefined,
  value: JsonValue | undefined,
  path = "",
  validate = validateTypeAndMetadata,
): FieldError[] {
  if (!node?.hasEmbedded || typeof value !== "object" || value === null) return [];
  if (Array.isArray(value)) {
    const found: FieldError[] = [];
    for (const [i, item] of value.entries()) {
      addErrors(found, validateEmbedded(node.items, item, `${path}[${i}]`, validate));
    }
    return found;
  }
  const errors = node.isEmbedded ? validate(value, path) : [];
  for (const key in value) {
    const property = node.properties?.get(key);
    const name = property === undefined ? `${path}[${key}]` : path === "" ? key : `${path}.${key}`;
    addErrors(errors, validateEmbedded(property ?? node.additional, value[key], name, validate));
  }
  return errors;
}

/** Field errors of one object that must have a kind and an apiVersion. */
export function validateTypeAndMetadata(
  { apiVersion, kind, metadata }: JsonObject,
  path: string,
): FieldError[] {
  const errors: FieldError[] = [];
  const prefix = path === "" ? "" : `${path}.`;
  const versionField = `${prefix}apiVersion`;
  if (apiVersion === undefined) errors.push(required(versionField));
  else if (typeof apiVersion !== "string") errors.push(invalid(versionField, apiVersion, "must be a string"));
  else if (apiVersion === "") errors.push(invalid(versionField, "", "must not be empty"));
  else if (parseApiVersion(apiVersion) === undefined) {
    errors.push(invalid(versionField, apiVersion, `unexpected GroupVersion string: ${apiVersion}`));
  }
  const kindField = `${prefix}kind`;
  if (kind === undefined) errors.push(required(kindField));
  else if (typeof kind !== "string") errors.push(invalid(kindField, kind, "must be a string"));
  else if (kind === "") errors.push(invalid(kindField, "", "must not be empty"));
  else {
    const bad = checkDns1035Label(kind.toLowerCase());
    if (bad.length > 0) errors.push(invalid(kindField, kind, MIXED_CASE + bad.join(",")));
  }
  if (typeof metadata !== "object" || metadata === null) return errors;
  const named = { name: "fakename", ...metadata } as ObjectMeta;
  const found = validateMetadata(named, Boolean(named.namespace), pathSegmentName);
  return errors.concat(found.map((error) => ({ ...error, field: prefix + error.field })));
}
