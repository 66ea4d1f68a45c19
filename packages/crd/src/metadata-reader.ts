/**
 * Decodes the metadata of custom and embedded resources as ObjectMeta, which their schemas do not describe.
 */

import { invalid, isObject, type JsonObject, type JsonValue, type MergeType, textOf } from "@quorate/object";
import type { SchemaRegistry, TypeTable } from "@quorate/schema";
import { type CheckedObject, checkObject, DecodeError, mergeTypeOf } from "@quorate/schema";
import type { ReadMetadata } from "./read-value.ts";

const OBJECT_META = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";

/** Compat: of several values of a wrong type, the first by name is reported. */
function check(type: TypeTable, value: JsonValue, resolve: (ref: string) => TypeTable): CheckedObject {
  try {
    return checkObject(type, value, resolve);
  } catch (error) {
    if (typeof value !== "object" || value === null || Array.isArray(value)) throw error;
    return checkObject(
      type,
      Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))),
      resolve,
    );
  }
}

/** Reads metadata in place; throws DecodeError at a value of a wrong type. */
export function metadataReader(schema: Pick<SchemaRegistry, "resolve">): ReadMetadata {
  const resolve = (ref: string) => schema.resolve(ref);
  const type = resolve(OBJECT_META);
  return (object: JsonObject, path: string) => {
    const prefix = path === "" ? "metadata" : `${path}.metadata`;
    for (const key of path === "" ? [] : ["apiVersion", "kind"]) {
      if (object[key] === undefined || typeof object[key] === "string") continue;
      const field = `${path}.${key}`;
      throw new DecodeError(textOf(invalid(field, object[key], "must be a string")), field);
    }
    if (path !== "" && object.metadata === undefined) return [];
    try {
      const { object: metadata, unknownFields } = check(type, object.metadata ?? {}, resolve);
      object.metadata = metadata;
      return unknownFields.map((field) => `${prefix}.${field}`);
    } catch (error) {
      if (path === "" || !(error instanceof DecodeError)) throw error;
      throw new DecodeError(textOf(invalid(prefix, object.metadata, error.message)), prefix);
    }
  };
}

/**
 * Reads stored metadata in place: a field of a wrong type is dropped, so that the object can still be read
 * and written. Metadata with nothing to drop is left unchanged.
 */
export function storedMetadataReader(schema: SchemaRegistry): ReadMetadata {
  const read = metadataReader(schema);
  const unknownIn = (metadata: JsonValue | undefined): readonly string[] | undefined => {
    try {
      return read({ metadata }, "");
    } catch (error) {
      if (error instanceof DecodeError) return undefined;
      throw error;
    }
  };
  return (object, path) => {
    if (unknownIn(object.metadata)?.length === 0) return [];
    const fields = Object.entries(isObject(object.metadata) ? object.metadata : {});
    const kept: JsonObject = {
      metadata: Object.fromEntries(fields.filter(([key, value]) => unknownIn({ [key]: value }))),
    };
    read(kept, path);
    object.metadata = kept.metadata;
    return [path];
  };
}

/** Reads the metadata in a schema's default in place: as stored metadata, and then as a request's. */
export function defaultMetadataReader(schema: SchemaRegistry): ReadMetadata {
  const [readStored, read] = [storedMetadataReader(schema), metadataReader(schema)];
  return (object, path) => {
    if (object.metadata === undefined) return [];
    const dropped = readStored(object, path);
    read(object, "");
    return dropped;
  };
}

/** How the metadata of every object is merged. */
export function metadataMergeType(schema: SchemaRegistry): MergeType {
  const resolve = (ref: string) => schema.resolve(ref);
  return mergeTypeOf(resolve(OBJECT_META), resolve);
}
