/**
 * Parses LevelDB's manifest: a log of edits, each of which names tables that were added and deleted since the
 * store was opened, with the first and the last key of each.
 *
 * LevelDB's doc/impl.md and db/version_edit.cc: tagged fields. A key there is the key that was written, and 8
 * bytes: the kind in the lowest (0: a deletion), the sequence above it.
 */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { levelLogRecords } from "./level-log.ts";
import { VarintReader } from "./varint-reader.ts";

const TRAILER_BYTES = 8;
const DELETION = 0;
const LOG_NUMBER = 2;
const DELETED_TABLE = 6;
const NEW_TABLE = 7;
/** The fields of an edit by their tags: `n` a number, `t` a string. */
const EDIT_FIELDS: Readonly<Record<number, string>> = {
  1: "t",
  [LOG_NUMBER]: "n",
  3: "n",
  4: "n",
  5: "nt",
  [DELETED_TABLE]: "nn",
  [NEW_TABLE]: "nnntt",
  9: "n",
};

interface EditField {
  readonly tag: number;
  readonly values: readonly (number | Buffer)[];
}

function* fieldsOf(manifest: Buffer): Generator<EditField> {
  for (const { data } of levelLogRecords(manifest)) {
    const edit = new VarintReader(data);
    while (!edit.done) {
      const tag = edit.number();
      const kinds = EDIT_FIELDS[tag];
      if (kinds === undefined) return;
      yield { tag, values: [...kinds].map((kind) => (kind === "n" ? edit.number() : edit.text())) };
    }
  }
}

/** The manifest in use; empty if there is none. */
export async function readManifest(folder: string): Promise<Buffer> {
  const current = await readFile(join(folder, "CURRENT"), "utf8").catch(() => "");
  return readFile(join(folder, current.trim() || "MANIFEST")).catch(() => Buffer.alloc(0));
}

/** The files that result from a manifest's edits. */
export interface LevelVersion {
  /** The oldest write log that is still needed; undefined if the manifest does not say. */
  readonly logNumber: number | undefined;
  /** Bytes of each table, by its number. */
  readonly tables: ReadonlyMap<number, number>;
}

/** As far as its records are whole. */
export function versionOf(manifest: Buffer): LevelVersion {
  let logNumber: number | undefined;
  const tables = new Map<number, number>();
  for (const { tag, values } of fieldsOf(manifest)) {
    const [first, number, size] = values as [number, number, number];
    // An edit that moves a table to another level deletes it first.
    if (tag === DELETED_TABLE) tables.delete(number);
    else if (tag === NEW_TABLE) tables.set(number, size);
    else if (tag === LOG_NUMBER) logNumber = first;
  }
  return { logNumber, tables };
}

/** The first key of each table in use, in order. */
export function tableStarts(manifest: Buffer): Buffer[] {
  const { tables } = versionOf(manifest);
  const starts = new Map<number, Buffer>();
  for (const { tag, values } of fieldsOf(manifest)) {
    const [, number, , first] = values as [number, number, number, Buffer];
    if (tag === NEW_TABLE && tables.has(number)) starts.set(number, first.subarray(0, -TRAILER_BYTES));
  }
  return [...starts.values()].sort(Buffer.compare);
}

/** Keys whose deletion the manifest shows: those that a table began or ended with. */
export function deletedAtTableEnds(manifest: Buffer): readonly Buffer[] {
  const found: Buffer[] = [];
  for (const { tag, values } of fieldsOf(manifest)) {
    if (tag !== NEW_TABLE) continue;
    for (const bound of values.slice(3) as Buffer[]) {
      const end = bound.length - TRAILER_BYTES;
      if (end >= 0 && bound[end] === DELETION) found.push(bound.subarray(0, end));
    }
  }
  return found;
}
