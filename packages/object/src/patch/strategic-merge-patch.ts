/**
 * Strategic merge patch: a merge patch that can merge lists. A field's patch strategy and merge key come from
 * the `PatchSchema` interface, which the kind tables of `schema` implement. Directives in the patch:
 *
 *     $patch: replace | delete              for the enclosing map, or the list item
 *     $retainKeys: [k]                      drop all other keys of the current map
 *     $deleteFromPrimitiveList/<field>: []  remove values of a merged list of scalars
 *     $setElementOrder/<field>: []          the order that the client wants
 *
 * The order of a merged list: $setElementOrder, then the patch's, then the current one (`element-order.ts`).
 */

import { goValueText } from "../go-value-text.ts";
import { JsonSet } from "../json-set.ts";
import type { JsonObject, JsonValue } from "../kubernetes-object.ts";
import { objectJson } from "../object-json.ts";

import { ownField, setOwn } from "../set-own.ts";

import { badRequest, entityTooLarge, unclassified, unprocessable } from "../statuses.ts";
import { checkSetOrder, noMergeKey, orderElements, partition, positions } from "./element-order.ts";
import { isObject } from "./json-equal.ts";

/** What the patch has to know of one field. */
export interface PatchField {
  /** For example `["merge", "retainKeys"]`; none is replace. */
  readonly strategies: readonly string[];
  readonly mergeKey: string;
  /** The fields of the struct that it holds (of the items of a list, the values of a map). */
  readonly schema: PatchSchema;
}

export interface PatchSchema {
  /** Throws (`unknownPatchField`) where the struct has no such field. */
  field(name: string): PatchField;
}

/** The error for a field that the struct does not have. */
export function unknownPatchField(name: string, goType: string): Error {
  return unclassified(`unable to find api field in struct ${goType} for the json field ${objectJson(name)}`);
}

const DELETE_LIST = "$deleteFromPrimitiveList";
const SET_ORDER = "$setElementOrder";
const RETAIN_KEYS = "$retainKeys";
const DIRECTIVE = "$patch";
/** Bound: values of the list items that a patch merges into again, going through all of them each time. */
const REMERGED_VALUES_MAX = 250_000;

/** Applies `patch` to `document`; both are changed. Bad directives are kube-apiserver's 400, 422 or 500. */
export function applyStrategicMergePatch(
  document: JsonObject,
  patch: unknown,
  schema: PatchSchema,
): JsonObject {
  if (!isObject(patch))
    throw badRequest("error decoding patch: a strategic merge patch must be a JSON object");
  return mergeMap(document, patch, schema);
}

function mergeMap(original: JsonObject, patch: JsonObject, schema: PatchSchema): JsonObject {
  const directive = patch[DIRECTIVE];
  if (directive !== undefined) {
    if (directive === "delete") return {};
    if (directive !== "replace") throw badDirective(patch);
    delete patch[DIRECTIVE];
    return patch;
  }
  applyRetainKeys(original, patch);
  applySetOrders(original, patch, schema);
  for (const key of Object.keys(patch)) mergeKey(original, key, patch[key], schema);
  return original;
}

function mergeKey(
  original: JsonObject,
  patchKey: string,
  value: JsonValue | undefined,
  schema: PatchSchema,
): void {
  const isDeleteList = patchKey.startsWith(DELETE_LIST);
  const key = isDeleteList ? listKey(patchKey, DELETE_LIST) : patchKey;
  if (value === null || value === undefined) {
    delete original[key];
    return;
  }
  const current = ownField(original, key);
  if (kindOf(current) !== kindOf(value)) {
    if (!isDeleteList) assign(original, key, withoutNulls(value));
  } else if (isObject(value)) {
    const field = schema.field(key);
    original[key] = isReplaced(field) ? value : mergeMap(current as JsonObject, value, field.schema);
  } else if (Array.isArray(value)) {
    original[key] = mergeField(current as JsonValue[], value, schema.field(key), isDeleteList);
  } else assign(original, key, value);
}

/** The kinds between which a patch merges; any two others replace. */
function kindOf(value: JsonValue | undefined): string {
  if (value === undefined) return "absent";
  if (value === null) return "null";
  return Array.isArray(value) ? "list" : typeof value;
}

function isReplaced(field: PatchField): boolean {
  return field.strategies.includes("replace");
}

function assign(original: JsonObject, key: string, value: JsonValue): void {
  const kept = withoutDirectives(value);
  if (kept === undefined) delete original[key];
  else setOwn(original, key, kept);
}

function mergeField(
  current: JsonValue[],
  patch: JsonValue[],
  field: PatchField,
  isDeleteList: boolean,
): JsonValue[] {
  if (isDeleteList || field.strategies.includes("merge"))
    return mergeList(current, patch, field, isDeleteList);
  return patch;
}

function mergeList(
  current: JsonValue[],
  patch: JsonValue[],
  field: PatchField,
  isDeleteList: boolean,
): JsonValue[] {
  if (current.length === 0 && patch.length === 0) return current;
  if (!holdsMaps(current, patch)) {
    if (isDeleteList) {
      const deleted = new Set(patch);
      return current.filter((item) => !deleted.has(item));
    }
    const merged = dedupe([...current, ...patch]);
    return orderElements(partition(merged, patch, ""), patch, current, "");
  }
  const key = field.mergeKey;
  if (key === "") throw unclassified("cannot merge lists without merge key for struct");
  const { base, items } = applyItemDirectives(current as JsonObject[], patch as JsonObject[], key);
  const merged = mergeItems(base, items, field);
  return orderElements(partition(merged, items, key), items, base, key);
}

/** All items must be of one kind, and none a list. */
function holdsMaps(...lists: JsonValue[][]): boolean {
  let kind: string | undefined;
  for (const list of lists) {
    for (const item of list) {
      const itemKind = isObject(item) ? "map" : Array.isArray(item) ? "list" : typeof item;
      if (itemKind === "list") throw unprocessable("lists of lists are not supported");
      if (kind !== undefined && kind !== itemKind) {
        throw unclassified("list element types are not identical: a list holds either objects or scalars");
      }
      kind = itemKind;
    }
  }
  return kind === "map";
}

function dedupe(items: JsonValue[]): JsonValue[] {
  return [...new Set(items)];
}

/** Processes `$patch` items: `delete` removes the matching current item, `replace` drops all current ones. */
function applyItemDirectives(
  current: JsonObject[],
  patch: JsonObject[],
  key: string,
): { base: JsonObject[]; items: JsonObject[] } {
  let deleted: JsonSet | undefined;
  let replace = false;
  const items: JsonObject[] = [];
  for (const item of patch) {
    const directive = item[DIRECTIVE];
    if (directive === undefined) items.push(item);
    else if (directive === "delete") {
      if (item[key] === undefined) throw noMergeKey(item, key);
      deleted ??= new JsonSet();
      deleted.add(item[key]);
    } else if (directive === "replace") replace = true;
    else if (directive === "merge") throw unclassified("merging lists cannot yet be specified in the patch");
    else throw badDirective(item);
  }
  if (replace) return { base: items, items: [] };
  return { base: deleted ? current.filter((item) => !deleted.has(item[key])) : current, items };
}

function mergeItems(base: JsonObject[], items: JsonObject[], field: PatchField): JsonObject[] {
  const key = field.mergeKey;
  const merged = [...base];
  const places = positions(base, key);
  const patched = new Set<number>();
  let remergedValues = 0;
  for (const item of items) {
    const value = item[key];
    if (value === undefined) throw noMergeKey(item, key);
    const index = places.get(value) ?? merged.length;
    const current = merged[index];
    if (patched.has(index)) {
      remergedValues += countValues(current);
      if (remergedValues > REMERGED_VALUES_MAX) throw repeatedTooOften(key);
    }
    patched.add(index);
    merged[index] = current === undefined ? item : mergeMap(current, item, field.schema);
    places.set(value, index);
  }
  return merged;
}

function countValues(value: JsonValue | undefined): number {
  if (typeof value !== "object" || value === null) return 1;
  return Object.values(value).reduce<number>((sum, inner) => sum + countValues(inner), 1);
}

function repeatedTooOften(key: string): Error {
  return entityTooLarge(`the patch repeats list items with the same "${key}" too often: name each item once`);
}

function applyRetainKeys(original: JsonObject, patch: JsonObject): void {
  const directive = patch[RETAIN_KEYS];
  if (directive === undefined) return;
  delete patch[RETAIN_KEYS];
  if (!Array.isArray(directive)) throw badRequest("invalid patch format of retainKeys");
  const retained = new Set(directive);
  for (const key of Object.keys(patch)) {
    if (patch[key] === null || key.startsWith(DELETE_LIST) || key.startsWith(SET_ORDER)) continue;
    if (!retained.has(key)) throw badRequest("invalid patch format of retainKeys");
  }
  for (const key of Object.keys(original)) if (!retained.has(key)) delete original[key];
}

/** Lists with a $setElementOrder are merged here and removed from the patch. */
function applySetOrders(original: JsonObject, patch: JsonObject, schema: PatchSchema): void {
  for (const directive of Object.keys(patch)) {
    if (!directive.startsWith(SET_ORDER)) continue;
    const order = patch[directive];
    delete patch[directive];
    if (!Array.isArray(order)) throw unclassified("expected a []interface {}, but received another type");
    const key = listKey(directive, SET_ORDER);
    const current = listOrAbsent(ownField(original, key));
    const patched = listOrAbsent(ownField(patch, key));
    const field = schema.field(key);
    checkSetOrder(patched ?? [], order, field.mergeKey);
    const serverOrder = current && patched ? serverOrderOf(current, patched, field) : (current ?? []);
    let merged: JsonValue[];
    if (current && patched) merged = mergeField(current, patched, field, false);
    else if (current) merged = current;
    else if (patched) merged = withoutDirectives(patched) as JsonValue[];
    else continue;
    original[key] = orderElements(
      partition(merged, order, field.mergeKey),
      order,
      serverOrder,
      field.mergeKey,
    );
    delete patch[key];
  }
}

/**
 * Compat: kube-apiserver deletes and appends within the current list before it reads the order from it. So
 * as many new items as were deleted have a place in that order, at its end.
 */
function serverOrderOf(current: JsonValue[], patch: JsonValue[], field: PatchField): JsonValue[] {
  const key = field.mergeKey;
  const deletes = patch.some((item) => isObject(item) && item[DIRECTIVE] === "delete");
  if (!deletes || key === "" || !field.strategies.includes("merge") || !holdsMaps(current, patch))
    return current;
  const { base, items } = applyItemDirectives(current as JsonObject[], patch as JsonObject[], key);
  const known = positions(base, key);
  const added = [...positions(items, key)].filter(([name]) => !known.has(name)).map(([, at]) => items[at]!);
  return [...base, ...added].slice(0, current.length);
}

function listOrAbsent(value: JsonValue | undefined): JsonValue[] | undefined {
  if (value === undefined || Array.isArray(value)) return value;
  throw unclassified("expected a []interface {}, but received another type");
}

function listKey(directive: string, prefix: string): string {
  const slash = directive.indexOf("/");
  if (slash !== prefix.length) {
    const which = prefix === DELETE_LIST ? "primitive list" : "setElementOrder list";
    throw badRequest(`invalid patch format of ${which}`);
  }
  return directive.slice(slash + 1);
}

/** The value without directives, undefined where the value itself is one. */
function withoutDirectives(value: JsonValue): JsonValue | undefined {
  if (Array.isArray(value)) {
    return value.map(withoutDirectives).filter((item): item is JsonValue => item !== undefined);
  }
  if (!isObject(value)) return value;
  if (value[DIRECTIVE] !== undefined) return undefined;
  for (const key of Object.keys(value)) {
    const kept = withoutDirectives(value[key] ?? null);
    if (kept === undefined) delete value[key];
    else value[key] = kept;
  }
  return value;
}

/** Nulls mean "remove"; newly added values have nothing to remove. */
function withoutNulls(value: JsonValue): JsonValue {
  if (Array.isArray(value)) value.forEach(withoutNulls);
  else if (isObject(value)) {
    for (const key of Object.keys(value)) {
      const item = value[key];
      if (item === null || item === undefined) delete value[key];
      else withoutNulls(item);
    }
  }
  return value;
}

function badDirective(map: JsonObject): Error {
  return unclassified(`unknown patch type: ${goValueText(map[DIRECTIVE])} in map: ${goValueText(map)}`);
}
