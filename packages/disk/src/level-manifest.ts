/**
 * Parses LevelDB's manifest: a log of edits, each of which names tables that were added and deleted since the
 * store was opened, with the first and the last key of each.
 *
 * LevelDB's doc/impl.md and db/version_edit.cc: tagged fields. A key there is the key that was written, and 8
 * bytes: the kind in the lowest (0: a deletion), the sequence above it.
 */
import { createReadStream } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { BLOCK_BYTES, type LevelLogRecord, levelLogRecords } from "./level-log.ts";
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

function* fieldsOf(records: Iterable<LevelLogRecord>): Generator<EditField> {
  for (const { data } of records) {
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
  return readFile(await manifestPath(folder)).catch(() => Buffer.alloc(0));
}

async function manifestPath(folder: string): Promise<string> {
  const current = await readFile(join(folder, "CURRENT"), "utf8").catch(() => "");
  return join(folder, current.trim() || "MANIFEST");
}

/** The files that result from a manifest's edits. */
export interface LevelVersion {
  /** The oldest write log that is still needed; undefined if the manifest does not say. */
  readonly logNumber: number | undefined;
  /** Bytes of each table, by its number. */
  readonly tables: ReadonlyMap<number, number>;
}

const NO_FILES: LevelVersion = { logNumber: undefined, tables: new Map() };

/** As far as its records are whole. */
export function versionOf(manifest: Buffer): LevelVersion {
  return edited(NO_FILES, levelLogRecords(manifest));
}

/**
 * The manifest of a store that is open. LevelDB only appends to it until it is opened again, some megabytes a
 * day, so each edit is parsed once.
 */
export class OpenManifest {
  readonly #folder: string;
  #parsed = { version: NO_FILES, end: 0 };

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** No files if there is no manifest. */
  async version(): Promise<LevelVersion> {
    const { version, end } = this.#parsed;
    const start = end - (end % BLOCK_BYTES);
    const tail = await buffer(createReadStream(await manifestPath(this.#folder), { start })).catch(
      () => null,
    );
    if (!tail) return NO_FILES;
    const records = [...levelLogRecords(tail, end - start)];
    const last = records.at(-1);
    const parsed = { version: edited(version, records), end: last ? start + last.end : end };
    this.#parsed = parsed;
    return parsed.version;
  }
}

function edited(version: LevelVersion, edits: Iterable<LevelLogRecord>): LevelVersion {
  let { logNumber } = version;
  const tables = new Map(version.tables);
  for (const { tag, values } of fieldsOf(edits)) {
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
  for (const { tag, values } of fieldsOf(levelLogRecords(manifest))) {
    const [, number, , first] = values as [number, number, number, Buffer];
    if (tag === NEW_TABLE && tables.has(number)) starts.set(number, first.subarray(0, -TRAILER_BYTES));
  }
  return [...starts.values()].sort(Buffer.compare);
}

/** Keys whose deletion the manifest shows: those that a table began or ended with. */
export function deletedAtTableEnds(manifest: Buffer): readonly Buffer[] {
  const found: Buffer[] = [];
  for (const { tag, values } of fieldsOf(levelLogRecords(manifest))) {
    if (tag !== NEW_TABLE) continue;
    for (const bound of values.slice(3) as Buffer[]) {
      const end = bound.length - TRAILER_BYTES;
      if (end >= 0 && bound[end] === DELETION) found.push(bound.subarray(0, end));
    }
  }
  return found;
}
