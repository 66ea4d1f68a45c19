/**
 * Checks the files of a LevelDB before LevelDB reads them, and changes none: CURRENT, the manifest that it
 * names, and that manifest's tables. The write logs are `level-log-repair.ts`'s.
 *
 * Safety: LevelDB mistakes a truncated manifest for an older version of the store, and deletes the tables
 * that this version does not name. The older version's tables or its write log are gone by then, which is how
 * it is distinguished from an append that a crash interrupted.
 */
import { open, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { messageOf } from "@quorate/base";
import { errnoOf, fileDamaged } from "./disk-error.ts";
import { hasHole } from "./level-log.ts";
import { type LevelVersion, versionOf } from "./level-manifest.ts";
import { findTableDamage } from "./level-table.ts";

const TABLES_AT_ONCE = 3;

/** The files that make up a store. */
export interface LevelFiles {
  readonly manifest: string;
  readonly tables: readonly string[];
}

function nameOf(number: number, extension: string): string {
  return `${String(number).padStart(6, "0")}.${extension}`;
}

/** A file that is gone, or that the disk can't read, is damage; a lack of permission is not. */
function unreadable(error: unknown, path: string): unknown {
  if (errnoOf(error) === "ENOENT") return fileDamaged(path, "it is missing");
  return errnoOf(error) === "EIO" ? fileDamaged(path, messageOf(error)) : error;
}

function readWhole(path: string): Promise<Buffer> {
  return readFile(path).catch((error: unknown) => {
    throw unreadable(error, path);
  });
}

/** Checks a store that is not open. Rejects with STATE_DAMAGED, naming the file. */
export async function checkLevelFiles(folder: string): Promise<LevelFiles> {
  const names = new Set(
    await readdir(folder).catch((error: unknown) => Promise.reject(unreadable(error, folder))),
  );
  const current = (await readWhole(join(folder, "CURRENT"))).toString("latin1");
  const manifest = current.slice(0, -1);
  if (!/^MANIFEST-\d+\n$/.test(current) || !names.has(manifest)) {
    throw fileDamaged(join(folder, "CURRENT"), "it does not name a manifest that is there");
  }
  const path = join(folder, manifest);
  const bytes = await readWhole(path);
  const version = versionOf(bytes);
  if (hasHole(bytes) || version.logNumber === undefined) {
    throw fileDamaged(path, "a record is missing or does not match its checksum");
  }
  const tables = [...version.tables.keys()].map((number) => nameOf(number, "ldb"));
  const logs = version.logNumber > 0 ? [nameOf(version.logNumber, "log")] : [];
  const missing = [...tables, ...logs].find((name) => !names.has(name));
  if (missing) throw fileDamaged(path, `it has lost its end, or ${join(folder, missing)} was deleted`);
  // One iterator for all, so that each table is checked once, and some are read while another is checked.
  const pending = version.tables.entries();
  const checks = Array.from({ length: TABLES_AT_ONCE }, () =>
    checkTables(folder, version, () => true, pending),
  );
  for (const check of await Promise.allSettled(checks)) if (check.status === "rejected") throw check.reason;
  return { manifest, tables };
}

/**
 * Checks the tables of a store that is open, and so may delete some meanwhile. Rejects with STATE_DAMAGED.
 */
export async function checkOpenTables(folder: string, version: LevelVersion): Promise<void> {
  await checkTables(folder, version, (error) => errnoOf(error) !== "ENOENT");
}

/**
 * Checks the tables that `pending` has left. Bound: one table is in memory, and is checked in one turn: some
 * 20 milliseconds.
 */
async function checkTables(
  folder: string,
  { tables }: LevelVersion,
  counts: (error: unknown) => boolean,
  pending: Iterable<[number, number]> = tables,
): Promise<void> {
  let largest = 0;
  for (const size of tables.values()) largest = Math.max(largest, size);
  const memory = new ArrayBuffer(largest + 1);
  try {
    for (const [number, size] of pending) {
      const path = join(folder, nameOf(number, "ldb"));
      const table = await readInto(path, Buffer.from(memory, 0, size + 1)).catch((error: unknown) => {
        if (counts(error)) throw unreadable(error, path);
      });
      if (!table) continue;
      const damage =
        table.length === size
          ? findTableDamage(table)
          : `it does not have the ${size} bytes that were written`;
      if (damage) throw fileDamaged(path, damage);
    }
  } finally {
    memory.transfer(0);
  }
}

/** As much of the file as there is room for. */
async function readInto(path: string, room: Buffer): Promise<Buffer> {
  const file = await open(path, "r");
  try {
    let filled = 0;
    while (filled < room.length) {
      const { bytesRead } = await file.read(room, filled, room.length - filled, filled);
      if (bytesRead === 0) break;
      filled += bytesRead;
    }
    return room.subarray(0, filled);
  } finally {
    await file.close();
  }
}
