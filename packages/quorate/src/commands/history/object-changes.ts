/** What differs between two states of an object, field by field, and who has written it. */
import {
  fieldOf,
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEqual,
  objectJson,
  objectsIn,
  ownField,
  parseJson,
  stringIn,
} from "@quorate/object";

/** A field with its former and its new value; undefined where there was or is none. */
export interface FieldChange {
  readonly path: string;
  readonly before: JsonValue | undefined;
  readonly after: JsonValue | undefined;
}

/** Who wrote a state, as its managed fields tell. */
export interface Writer {
  readonly manager: string;
  readonly operation: string;
  readonly subresource: string;
  readonly time: string;
}

/** Fields that change with every write, or are shown elsewhere. */
const HIDDEN_FIELDS: ReadonlySet<string> = new Set(["metadata.managedFields", "metadata.resourceVersion"]);
const KEYS = ["name", "type", "key", "containerPort", "port", "uid"];

/** In the order of the fields; a list's items are matched by name where they have one. */
export function changesOf(before: JsonObject, after: JsonObject): FieldChange[] {
  const out: FieldChange[] = [];
  compare("", before, after, out);
  return out;
}

/**
 * The managedFields entries that are new or have another time. Times are whole seconds, and writes to the
 * scale subresource have none, so failing that, the entries that own a changed field.
 */
export function writersOf(before: JsonObject | undefined, after: JsonObject): Writer[] {
  const entriesOf = (object: JsonObject | undefined) =>
    objectsIn(fieldOf(object, "metadata"), "managedFields");
  const known = new Set(entriesOf(before).map((entry) => objectJson(writerOf(entry))));
  const entries = entriesOf(after);
  const renewed = entries.map(writerOf).filter((writer) => !known.has(objectJson(writer)));
  if (renewed.length > 0) return renewed;
  return entries.filter((entry) => ownsChange(entry["fieldsV1"], before, after)).map(writerOf);
}

/** Whether a field in `fields`, a FieldsV1 set, differs between the two values. */
function ownsChange(fields: JsonValue | undefined, before?: JsonValue, after?: JsonValue): boolean {
  if (!isObject(fields) || jsonEqual(before, after)) return false;
  const members = Object.entries(fields);
  if (members.length === 0) return true;
  return members.some(([key, below]) => ownsChange(below, memberOf(before, key), memberOf(after, key)));
}

/** What a FieldsV1 key selects: `f:` a field, `k:` a list item by its keys, `v:` one by its value. */
function memberOf(value: JsonValue | undefined, key: string): JsonValue | undefined {
  if (key.startsWith("f:")) return isObject(value) ? ownField(value, key.slice(2)) : undefined;
  if (!Array.isArray(value) || !/^[kv]:/.test(key)) return undefined;
  const wanted = parseJson(key.slice(2));
  return value.find((item) =>
    isObject(wanted) && isObject(item)
      ? Object.entries(wanted).every(([name, one]) => jsonEqual(ownField(item, name), one))
      : jsonEqual(item, wanted),
  );
}

function writerOf(entry: unknown): Writer {
  return {
    manager: stringIn(entry, "manager"),
    operation: stringIn(entry, "operation"),
    subresource: stringIn(entry, "subresource"),
    time: stringIn(entry, "time"),
  };
}

function compare(
  path: string,
  before: JsonValue | undefined,
  after: JsonValue | undefined,
  out: FieldChange[],
): void {
  if (HIDDEN_FIELDS.has(path) || jsonEqual(before, after)) return;
  if (isObject(before) && isObject(after)) {
    for (const key of new Set([...Object.keys(before), ...Object.keys(after)])) {
      const name = /^[\w-]+$/.test(key)
        ? path === ""
          ? key
          : `${path}.${key}`
        : `${path}[${objectJson(key)}]`;
      compare(name, ownField(before, key), ownField(after, key), out);
    }
    return;
  }
  const items = Array.isArray(before) && Array.isArray(after) ? itemsByName(before, after) : undefined;
  const known = out.length;
  for (const [name, [was, is]] of items ?? []) compare(`${path}[${name}]`, was, is, out);
  // Also a list whose items have only changed their order.
  if (out.length === known) out.push({ path, before, after });
}

/** Undefined if the items have no unique key. */
function itemsByName(
  before: readonly JsonValue[],
  after: readonly JsonValue[],
): Map<string, [JsonValue | undefined, JsonValue | undefined]> | undefined {
  const isKeyOf = (list: readonly JsonValue[], key: string) =>
    list.every((item) => isObject(item) && item[key] !== undefined) &&
    new Set(list.map((item) => String((item as JsonObject)[key]))).size === list.length;
  const key = KEYS.find((one) => isKeyOf(before, one) && isKeyOf(after, one));
  if (key === undefined) return undefined;
  const out = new Map<string, [JsonValue | undefined, JsonValue | undefined]>();
  const nameOf = (item: JsonValue) => String((item as JsonObject)[key]);
  for (const item of before) out.set(nameOf(item), [item, undefined]);
  for (const item of after) out.set(nameOf(item), [out.get(nameOf(item))?.[0], item]);
  return out;
}
