/**
 * The entries of metadata.managedFields: who has set which fields, by which way of writing, in which version.
 * Entries are immutable; one that did not change is stored again as it was.
 */
import type { JsonObject, JsonValue, ManagedFieldsEntry } from "../kubernetes-object.ts";
import { isObject, jsonEqual } from "../patch/json-equal.ts";
import { inFieldOrder } from "./field-order.ts";
import { type FieldSet, isBare, LEAF, type MutableFieldSet, SELF, unionOf } from "./field-set.ts";
import { canonicalElement } from "./path-element.ts";

/** The identity of an entry. Who applies keeps one entry over all versions. */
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

/** Nobody owns anything. */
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
    fieldsV1: inFieldOrder(fields) as OwnedFields["fieldsV1"],
    ...(subresource === "" ? {} : { subresource }),
  };
}

/** The entry as its owner writes it anew, with the same fields. */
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

/** Compat: of entries that a client has given to one owner, as by renaming a manager, the last counts. */
export function lastOfEachOwner(entries: Ownership): Ownership {
  const ownerOf = ({ manager = "", operation, apiVersion, subresource = "" }: OwnedFields) =>
    JSON.stringify([manager, subresource, operation === "Apply" || apiVersion]);
  return sortedOwnership([...new Map(entries.map((entry) => [ownerOf(entry), entry])).values()]);
}

/** Sets that were read once and can't change. */
const frozen = new WeakSet<object>();

/** Makes a set of fields fit to be shared. False, with nothing done, where it is none in its one form. */
export function freezeFields(fields: JsonObject): boolean {
  if (readFields(fields) !== fields) return false;
  const freeze = (node: unknown): void => {
    if (typeof node === "object" && node !== null) Object.values(Object.freeze(node)).forEach(freeze);
  };
  freeze(fields);
  frozen.add(fields);
  return true;
}

/** Whether a client asks to forget all managed fields: an empty list, or one with an empty entry. */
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
      return `invalid fieldsType ${JSON.stringify(fieldsType)} in managed fields entry ${index}`;
    }
    if (fieldsV1 && readFields(fieldsV1) === undefined) return `error decoding set of entry ${index}`;
  }
  return undefined;
}

/**
 * A set in the one form that each set has: the same object where it has it already; undefined: it is none.
 */
function readFields(node: JsonValue | undefined): FieldSet | undefined {
  if (!isObject(node)) return undefined;
  let out: MutableFieldSet | undefined;
  let keys = 0;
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
    // Compat: elements of a kind that nobody knows are dropped.
    if (element !== "") out[element] = unionOf(out[element], child)!;
  }
  const fields = out ?? (node as FieldSet);
  if (keys === 1 && fields[SELF] !== undefined) return LEAF;
  return fields;
}

/** The element in its canonical text; "" for one of an unknown kind, undefined for what is none. */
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
  if (entries.length > UPDATERS_MAX) joinOldest(entries);
  return sortedOwnership(entries);
}

function joinOldest(entries: OwnedFields[]): void {
  const updaters = entries.filter((entry) => entry.operation === "Update").sort(compareAges);
  let excess = updaters.length - UPDATERS_MAX;
  const first = new Map<string, OwnedFields>();
  for (const entry of updaters) {
    if (excess <= 0) return;
    const apiVersion = entry.apiVersion!;
    const oldest = first.get(apiVersion);
    if (oldest === undefined) {
      first.set(apiVersion, entry);
      continue;
    }
    const owner: FieldOwner = { manager: ANCIENT, operation: "Update", apiVersion, subresource: "" };
    if (isOwnedBy(entry, owner)) continue;
    let at = entries.findIndex((other) => isOwnedBy(other, owner));
    if (at < 0) at = entries.indexOf(oldest);
    const fields = unionOf(entries[at]!.fieldsV1, entry.fieldsV1)!;
    entries[at] = ownedBy(owner, fields, entry.time);
    entries.splice(entries.indexOf(entry), 1);
    excess--;
  }
}

function compareEntries(a: OwnedFields, b: OwnedFields): number {
  return compareTexts(a.operation, b.operation) || compareAges(a, b);
}

function compareAges(a: OwnedFields, b: OwnedFields): number {
  return compareTexts(a.time, b.time) || compareOwners(a, b);
}

/** Order by name, whatever else tells two owners apart coming after it. */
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
