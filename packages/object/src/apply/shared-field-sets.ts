/**
 * Interns the field sets of managedFields. They are half of an object's JSON and most of its nodes, and many
 * objects have the same. A shared set is frozen, and is neither parsed nor serialized again.
 */
import { BoundedCache } from "@quorate/base";
import type { JsonObject, JsonValue } from "../kubernetes-object.ts";
import { objectJson } from "../object-json.ts";
import { parseJson } from "../parse-json.ts";
import { isObject } from "../patch/json-equal.ts";
import { inFieldOrder } from "./field-order.ts";
import { areSameFields, type FieldSet } from "./field-set.ts";
import { freezeFields } from "./managed-fields.ts";

/** Bound: shared sets, and the length of one. */
const SETS_MAX = 256;
const LENGTH_MAX = 8_192;
/** Bound: short sets. Each node's Lease has its own, which names the uid of the Node. */
const SHORT = { setsMax: 8_192, lengthMax: 320 } as const;
/** Bound: large sets, such as those of a pod with hundreds of variables and volumes. */
const LARGE = { setsMax: 16, lengthMax: 65_536 } as const;
/** Sharing a set costs more than parsing it, so of the first misses only one in this many does it. */
const LEARNING_EVERY = 13;
/** Bound: short sets that were missed last. An update has its set twice: in the request and as stored. */
const MISSED_MAX = 128;
const RECENT_MAX = 3;

const longSets = new BoundedCache<string, JsonObject>(SETS_MAX);
const shortSets = new BoundedCache<string, JsonObject>(SHORT.setsMax);
const largeSets = new BoundedCache<string, JsonObject>(LARGE.setsMax);
const missedShortSets = new BoundedCache<string, true>(MISSED_MAX);
const texts = new WeakMap<object, string>();
let misses = 0;
/** The newest first. */
let recent: readonly FieldSet[] = [];
let newSets = 0;

function setsFor({ length }: string): BoundedCache<string, JsonObject> {
  if (length <= SHORT.lengthMax) return shortSets;
  return length <= LENGTH_MAX ? longSets : largeSets;
}

/** As `parseJson`; the result may be shared, and is frozen then. */
export function parseFieldSet(text: string): JsonValue {
  if (text.length > LARGE.lengthMax) return parseJson(text);
  const sets = setsFor(text);
  const known = sets.get(text);
  if (known !== undefined) return known;
  const fields = parseJson(text);
  if (isWorthSharing(text) && isObject(fields) && shareFieldSet(fields)) sets.set(text, fields);
  return fields;
}

function isWorthSharing(missed: string): boolean {
  if (missed.length <= SHORT.lengthMax) {
    if (missedShortSets.delete(missed)) return true;
    missedShortSets.set(missed, true);
  }
  return ++misses % LEARNING_EVERY === 0;
}

/** A shared set with the same fields, if a new object had them a moment ago: a ReplicaSet's pods do. */
export function recentFieldSet(fields: FieldSet): FieldSet {
  const known = recent.find((set) => areSameFields(fields, set));
  if (known !== undefined || ++newSets % RECENT_MAX !== 0) return known ?? fields;
  const ordered = inFieldOrder(fields);
  if (!shareFieldSet(ordered as JsonObject)) return ordered;
  const text = texts.get(ordered)!;
  setsFor(text).set(text, ordered as JsonObject);
  recent = [ordered, ...recent.slice(0, RECENT_MAX - 1)];
  return ordered;
}

/** Freezes a set that nobody else has, and caches its text. False if it is too long or not canonical. */
export function shareFieldSet(fields: JsonObject): boolean {
  const text = objectJson(fields);
  if (text.length > LARGE.lengthMax || !freezeFields(fields)) return false;
  texts.set(fields, text);
  return true;
}

/** The JSON of a shared set; undefined for any other value. */
export function sharedFieldSetText(fields: unknown): string | undefined {
  return texts.get(fields as object);
}
