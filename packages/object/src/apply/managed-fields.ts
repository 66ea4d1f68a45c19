/**
 * The entries of metadata.managedFields: which manager set which fields, by which operation, in which
 * version. Entries are immutable; one that did not change is stored again as it was.
 */

import { addToGroup } from "../groups.ts";
import type { JsonObject, JsonValue, ManagedFieldsEntry } from "../kubernetes-object.ts";
import { objectJson } from "../object-json.ts";
import { isObject, jsonEqual } from "../patch/json-equal.ts";
import { inFieldOrder } from "./field-order.ts";
import { type FieldSet, isBare, LEAF, type MutableFieldSet, SELF, unionOf, unionOfAll } from "./field-set.ts";
import { canonicalElement } from "./path-element.ts";

/** The identity of an entry. An applier has one entry over all versions. */
export interface FieldOwner {
  readonly manager: string;
  readonly operation: "Apply" | "Update";
  readonly apiVersion: string;
  /** "" for a write of the object itself. */
  readonly subresource: string;
}

/** An entry whose fields are known to be a set of fields. */
export interface OwnedFields extends ManagedFieldsEntry {
  readonly fieldsV1: FieldSet & JsonObject;
}

/** All entries of an object. */
export type Ownership = readonly OwnedFields[];

/** No managed fields. */
export const UNOWNED: Ownership = Object.freeze([]);

/** Bound: entries of updates; the oldest are joined into one for each version. */
const UPDATERS_MAX = 10;
const ANCIENT = "ancient-changes";

/** A new entry. */
export function ownedBy(owner: FieldOwner, fields: FieldSet, time: string | undefined): OwnedFields {
  const { manager, operation, apiVersion, subresource } = owner;
  return {
    manager,
    operation,
    apiVersion,
    ...(time === undefined ? {} : { time }),
    fieldsType: "FieldsV1",
    fieldsV1: (frozen.has(fields) ? fields : inFieldOrder(fields)) as OwnedFields["fieldsV1"],
    ...(subresource === "" ? {} : { subresource }),
  };
}

/** The entry after a new write by its manager, with the same fields. */
export function renewed(entry: OwnedFields, time: string): OwnedFields {
  const { manager, operation, apiVersion, fieldsType, fieldsV1, subresource } = entry;
  const last = subresource === undefined ? {} : { subresource };
  return { manager, operation, apiVersion, time, fieldsType, fieldsV1, ...last };
}

/** The entry with other fields. */
export function withFields(entry: OwnedFields, fields: FieldSet): OwnedFields {
  return { ...entry, fieldsV1: inFieldOrder(fields) as OwnedFields["fieldsV1"] };
}

/** Whether an entry belongs to an owner. */
export function isOwnedBy(entry: ManagedFieldsEntry, owner: FieldOwner): boolean {
  return (
    entry.operation === owner.operation &&
    (entry.manager ?? "") === owner.manager &&
    (entry.subresource ?? "") === owner.subresource &&
    (owner.operation === "Apply" || entry.apiVersion === owner.apiVersion)
  );
}

/**
 * The entries of a stored object, or those that a client has sent; undefined where they can't be read as a
 * whole. Entries without fields are left out.
 */
export function readOwnership(entries: readonly ManagedFieldsEntry[] | undefined): Ownership | undefined {
  if (entries === undefined || entries === null || entries.length === 0) return UNOWNED;
  const out: OwnedFields[] = [];
  for (const entry of entries) {
    const { operation, apiVersion, fieldsType, fieldsV1 } = entry;
    if (operation !== "Apply" && operation !== "Update") return undefined;
    if (!apiVersion || fieldsType !== "FieldsV1") return undefined;
    if (fieldsV1 === undefined || fieldsV1 === null) continue;
    const fields = frozen.has(fieldsV1) ? (fieldsV1 as FieldSet) : readFields(fieldsV1);
    if (fields === undefined) return undefined;
    if (isBare(fields)) continue;
    const isSame = (fields as unknown) === fieldsV1;
    out.push(isSame ? (entry as OwnedFields) : withFields(entry as OwnedFields, fields));
  }
  return out;
}

/**
 * Compat: if a client gives one manager several entries, for example by renaming a manager, the last wins.
 */
export function lastOfEachOwner(entries: Ownership): Ownership {
  const ownerOf = ({ manager = "", operation, apiVersion, subresource = "" }: OwnedFields) =>
    objectJson([manager, subresource, operation === "Apply" || apiVersion]);
  return sortedOwnership([...new Map(entries.map((entry) => [ownerOf(entry), entry])).values()]);
}

/** Sets that were read once and can't change. */
const frozen = new WeakSet<object>();

/** Freezes a field set for sharing. Returns false, and does nothing, unless it is a canonical field set. */
export function freezeFields(fields: JsonObject): boolean {
  if (readFields(fields) !== fields) return false;
  const freeze = (node: unknown): void => {
    if (typeof node === "object" && node !== null) Object.values(Object.freeze(node)).forEach(freeze);
  };
  freeze(fields);
  frozen.add(fields);
  return true;
}

/** Whether a client requests to reset all managed fields: an empty list, or one with an empty entry. */
export function isReset(entries: readonly ManagedFieldsEntry[] | undefined): boolean {
  if (entries === undefined || entries === null || entries.length > 1) return false;
  return entries.length === 0 || Object.values(entries[0]!).every((value) => value === undefined);
}

/** Why entries can't be read, for a warning; undefined where they can. */
export function ownershipError(entries: readonly ManagedFieldsEntry[] | undefined): string | undefined {
  for (const [index, { operation, apiVersion, fieldsType, fieldsV1 }] of (entries ?? []).entries()) {
    if (operation !== "Apply" && operation !== "Update") return "operation must be `Apply` or `Update`";
    if (!apiVersion) return "apiVersion must not be empty";
    if (!fieldsType) return `missing fieldsType in managed fields entry ${index}`;
    if (fieldsType !== "FieldsV1") {
      return `invalid fieldsType ${objectJson(fieldsType)} in managed fields entry ${index}`;
    }
    if (fieldsV1 && readFields(fieldsV1) === undefined) return `error decoding set of entry ${index}`;
  }
  return undefined;
}

/**
 * Canonicalizes a field set; returns the same object if it is canonical already, undefined if it is invalid.
 */
function readFields(node: JsonValue | undefined): FieldSet | undefined {
  if (!isObject(node)) return undefined;
  let out: MutableFieldSet | undefined;
  let keys = 0;
  /** Elements that are spelled in several ways. */
  let repeated: Map<string, FieldSet[]> | undefined;
  for (const key in node) {
    keys++;
    const child = key === SELF ? LEAF : readFields(node[key]);
    const element = key === SELF ? key : readElement(key);
    if (child === undefined || element === undefined) return undefined;
    if (out === undefined) {
      if (element === key && (key === SELF || child === node[key])) continue;
      out = {};
      for (const before in node) {
        if (before === key) break;
        out[before] = node[before] as FieldSet;
      }
    }
    // Compat: elements of an unknown kind are dropped.
    if (element === "") continue;
    if (out[element] === undefined) out[element] = child;
    else {
      repeated ??= new Map();
      addToGroup(repeated, element, child);
    }
  }
  if (out && repeated) {
    for (const [element, sets] of repeated) out[element] = unionOf(out[element], unionOfAll(sets))!;
  }
  const fields = out ?? (node as FieldSet);
  if (keys === 1 && fields[SELF] !== undefined) return LEAF;
  return fields;
}

/** The element in canonical form; "" if its kind is unknown, undefined if it is invalid. */
function readElement(key: string): string | undefined {
  if (key.length < 2 || key[1] !== ":") return undefined;
  const kind = key[0]!;
  if (kind === "f") return key;
  if (kind === "i") return /^i:[+-]?\d+$/.test(key) ? `i:${Number(key.slice(2))}` : undefined;
  return kind === "k" || kind === "v" ? canonicalElement(key) : "";
}

/** The entries in the order in which they are stored; `entries` itself is sorted. */
export function sortedOwnership(entries: OwnedFields[]): OwnedFields[] {
  return entries.length > 1 ? entries.sort(compareEntries) : entries;
}

/** The same, the oldest updates joined where there are too many. */
export function tidyOwnership(entries: OwnedFields[]): OwnedFields[] {
  return sortedOwnership(entries.length > UPDATERS_MAX ? joinOldest(entries) : entries);
}

function joinOldest(entries: OwnedFields[]): OwnedFields[] {
  const updaters = entries.filter((entry) => entry.operation === "Update").sort(compareAges);
  let excess = updaters.length - UPDATERS_MAX;
  const isAncient = (entry: OwnedFields) => isOwnedBy(entry, ancientOwner(entry.apiVersion!));
  const ancient = new Map(updaters.filter(isAncient).map((entry) => [entry.apiVersion!, entry]));
  const oldest = new Map<string, OwnedFields>();
  const joined = new Map<string, OwnedFields[]>();
  for (const entry of updaters) {
    if (excess <= 0) break;
    const apiVersion = entry.apiVersion!;
    if (!oldest.has(apiVersion)) oldest.set(apiVersion, entry);
    else if (!isAncient(entry)) {
      addToGroup(joined, apiVersion, entry);
      excess--;
    }
  }
  const kept = new Set(entries);
  for (const [apiVersion, younger] of joined) {
    const group = [ancient.get(apiVersion) ?? oldest.get(apiVersion)!, ...younger];
    for (const entry of group) kept.delete(entry);
    const fields = unionOfAll(group.map(({ fieldsV1 }) => fieldsV1))!;
    kept.add(ownedBy(ancientOwner(apiVersion), fields, younger.at(-1)!.time));
  }
  return [...kept];
}

function ancientOwner(apiVersion: string): FieldOwner {
  return { manager: ANCIENT, operation: "Update", apiVersion, subresource: "" };
}

function compareEntries(a: OwnedFields, b: OwnedFields): number {
  return compareTexts(a.operation, b.operation) || compareAges(a, b);
}

function compareAges(a: OwnedFields, b: OwnedFields): number {
  return compareTexts(a.time, b.time) || compareOwners(a, b);
}

/** Orders by manager name, then by the rest of the identity. */
export function compareOwners(a: OwnedFields, b: OwnedFields): number {
  return (
    compareTexts(a.manager, b.manager) ||
    compareTexts(a.operation, b.operation) ||
    compareTexts(a.apiVersion, b.apiVersion) ||
    compareTexts(a.subresource, b.subresource)
  );
}

function compareTexts(a = "", b = ""): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Whether two lists of entries differ in nothing but times. */
export function differOnlyInTime(
  a: readonly ManagedFieldsEntry[] | undefined,
  b: readonly ManagedFieldsEntry[] | undefined,
): boolean {
  if (a === undefined || b === undefined || a.length !== b.length) return false;
  return a.every((entry, at) => {
    const other = b[at]!;
    return entry === other || jsonEqual({ ...entry, time: "" }, { ...other, time: "" });
  });
}
