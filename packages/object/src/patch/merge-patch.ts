/**
 * JSON merge patch (RFC 7386): null removes a key, objects are merged, all else is replaced. `document` is
 * changed and returned; the patch's parts become parts of it.
 */
import type { JsonObject, JsonValue } from "../kubernetes-object.ts";
import { ownField, setOwn } from "../set-own.ts";
import { badRequest } from "../statuses.ts";
import { isObject } from "./json-equal.ts";

/** Merges an object patch; anything else is kube-apiserver's 400. */
export function applyMergePatch(document: JsonObject, patch: unknown): JsonObject {
  if (!isObject(patch)) throw badRequest("error decoding patch: a merge patch must be a JSON object");
  return merge(document, patch);
}

function merge(document: JsonObject, patch: JsonObject): JsonObject {
  for (const key of Object.keys(patch)) {
    const value = patch[key];
    const current = ownField(document, key);
    if (value === null || value === undefined) delete document[key];
    else if (!isObject(current)) setOwn(document, key, withoutNulls(value));
    else setOwn(document, key, isObject(value) ? merge(current, value) : value);
  }
  return document;
}

/** Newly added values have nothing to remove: nulls in objects are dropped, also inside lists. */
function withoutNulls(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return value.map((item) => (item === null ? null : withoutNulls(item)));
  return isObject(value) ? merge({}, value) : value;
}
