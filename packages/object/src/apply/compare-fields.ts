/** Diffs two states of an object into field sets. Equal parts, the bulk of most updates, allocate nothing. */
import type { JsonObject, JsonValue } from "../kubernetes-object.ts";
import { isObject, jsonEqual } from "../patch/json-equal.ts";
import { type FieldSet, LEAF, type MutableFieldSet, unionOf } from "./field-set.ts";
import { contentFields, type IgnoredFields, wholeFields } from "./fields-of.ts";
import type { MergeList, MergeMap, MergeType } from "./merge-type.ts";
import { fieldElement, itemElement } from "./path-element.ts";

/** Fields that were added or modified, and fields that were removed. */
export interface FieldChanges {
  readonly changed: FieldSet | undefined;
  readonly removed: FieldSet | undefined;
}

/** undefined where both states are equal apart from ignored fields. Throws ItemError. */
export function compareFields(
  before: JsonObject,
  after: JsonObject,
  type: MergeType,
  ignored?: IgnoredFields,
): FieldChanges | undefined {
  return type.map === undefined ? undefined : compareMaps(before, after, type.map, ignored);
}

const MODIFIED: FieldChanges = { changed: LEAF, removed: undefined };
const NOTHING: JsonObject = Object.freeze({});
/** Lists up to this length are searched item by item. */
const SHORT = 16;

function compareValues(
  before: JsonValue | undefined,
  after: JsonValue | undefined,
  type: MergeType,
  ignored?: IgnoredFields,
): FieldChanges | undefined {
  if (before === after) return undefined;
  if (before === undefined) return { changed: wholeFields(after!, type), removed: undefined };
  if (after === undefined) return { changed: undefined, removed: wholeFields(before, type) };
  if (typeof before !== "object" && typeof after !== "object") return MODIFIED;
  const { map, list } = type;
  if (map !== undefined && isMapOrNull(before) && isMapOrNull(after)) {
    if (map.isAtomic) return jsonEqual(before, after) ? undefined : MODIFIED;
    if (isEmptyMap(before) && isEmptyMap(after)) return before && after ? undefined : MODIFIED;
    return compareMaps(before ?? NOTHING, after ?? NOTHING, map, ignored);
  }
  if (list !== undefined && isListOrNull(before) && isListOrNull(after)) {
    if (jsonEqual(before, after)) return undefined;
    if (list.relation === "atomic" || !(before?.length || after?.length)) return MODIFIED;
    return compareLists(before ?? [], after ?? [], list);
  }
  // Schemaless JSON changed its shape: its old children are removed, its new ones added.
  return {
    changed: isObject(after) ? wholeFields(after, type) : LEAF,
    removed: isObject(before) ? contentFields(before, type) : undefined,
  };
}

function isMapOrNull(value: JsonValue): value is JsonObject | null {
  return typeof value === "object" && !Array.isArray(value);
}

function isListOrNull(value: JsonValue): value is JsonValue[] | null {
  return value === null || Array.isArray(value);
}

function isEmptyMap(value: JsonObject | null): boolean {
  for (const key in value) if (value[key] !== undefined) return false;
  return true;
}

function compareMaps(
  before: JsonObject,
  after: JsonObject,
  map: MergeMap,
  ignored?: IgnoredFields,
): FieldChanges | undefined {
  let out: ChangedNode | undefined;
  for (const name in after) {
    const next = after[name];
    const last = Object.hasOwn(before, name) ? before[name] : undefined;
    if (next === last || next === undefined) continue;
    const ignoredHere = ignored?.get(name);
    if (ignoredHere === true) continue;
    const type = map.field(name) ?? map.element;
    if (type === undefined) continue;
    const changes = compareValues(last, next, type, ignoredHere);
    if (changes === undefined) continue;
    out ??= new ChangedNode();
    out.add(fieldElement(name), changes);
  }
  for (const name in before) {
    const last = before[name];
    if (last === undefined || (Object.hasOwn(after, name) && after[name] !== undefined)) continue;
    const type = map.field(name) ?? map.element;
    if (type === undefined || ignored?.get(name) === true) continue;
    out ??= new ChangedNode();
    out.add(fieldElement(name), { changed: undefined, removed: wholeFields(last, type) });
  }
  return out;
}

/** Changes below one field, while they are gathered. */
class ChangedNode implements FieldChanges {
  changed: MutableFieldSet | undefined = undefined;
  removed: MutableFieldSet | undefined = undefined;

  add(element: string, { changed, removed }: FieldChanges): void {
    if (changed !== undefined) {
      this.changed ??= {};
      this.changed[element] = unionOf(this.changed[element], changed)!;
    }
    if (removed !== undefined) {
      this.removed ??= {};
      this.removed[element] = unionOf(this.removed[element], removed)!;
    }
  }
}

/** Items with duplicate keys are compared, and count as changed, as a group. */
function compareLists(
  before: readonly JsonValue[],
  after: readonly JsonValue[],
  list: MergeList,
): FieldChanges | undefined {
  const out = new ChangedNode();
  const common = commonElements(before, after, list);
  if (common !== undefined) {
    for (const [i, element] of common.entries()) {
      const changes = compareValues(before[i], after[i], list.element);
      if (changes !== undefined) out.add(element, changes);
    }
    return out.changed === undefined && out.removed === undefined ? undefined : out;
  }
  const former = itemsByElement(before, list);
  const current = itemsByElement(after, list);
  for (const [element, items] of current) {
    const changes = compareItems(former.get(element) ?? [], items, list.element);
    for (const change of changes) out.add(element, change);
  }
  for (const [element, items] of former) {
    if (current.has(element)) continue;
    for (const change of compareItems(items, [], list.element)) out.add(element, change);
  }
  return out.changed === undefined && out.removed === undefined ? undefined : out;
}

/** Short lists whose items keep their positions need no search: most updates leave them there. */
function commonElements(
  before: readonly JsonValue[],
  after: readonly JsonValue[],
  list: MergeList,
): readonly string[] | undefined {
  if (before.length !== after.length || before.length > SHORT) return undefined;
  const elements = before.map((item) => itemElement(list, item));
  const isCommon = after.every((item, i) => {
    const element = elements[i]!;
    return itemElement(list, item) === element && elements.indexOf(element) === i;
  });
  return isCommon ? elements : undefined;
}

const GONE: FieldChanges = { changed: undefined, removed: LEAF };

function compareItems(
  before: readonly JsonValue[],
  after: readonly JsonValue[],
  type: MergeType,
): readonly FieldChanges[] {
  if (before.length <= 1 && after.length <= 1) {
    const changes = compareValues(before[0], after[0], type);
    return changes === undefined ? [] : [changes];
  }
  if (before.length > 1 && after.length > 1) return jsonEqual(before, after) ? [] : [MODIFIED];
  const [several, single] = before.length > 1 ? [GONE, after[0]] : [MODIFIED, before[0]];
  if (single === undefined) return [several];
  const fields = wholeFields(single, type);
  const change: FieldChanges =
    several === GONE ? { changed: fields, removed: undefined } : { changed: undefined, removed: fields };
  return [several, change];
}

function itemsByElement(items: readonly JsonValue[], list: MergeList): Map<string, JsonValue[]> {
  const known = new Map<string, JsonValue[]>();
  for (const item of items) {
    const element = itemElement(list, item);
    const same = known.get(element);
    if (same === undefined) known.set(element, [item]);
    else same.push(item);
  }
  return known;
}
