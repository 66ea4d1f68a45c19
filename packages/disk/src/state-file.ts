/** `state/state.json`, which names the folder with the applied state. */
import { join } from "node:path";
import type { StatePoint } from "@quorate/mvcc";
import { isIntact, parseJsonObject, withChecksum } from "./checked-json.ts";
import { diskError, fileDamaged } from "./disk-error.ts";
import { type FileSystem, writeFileAtomically } from "./file-system.ts";

/** Its name. */
export const STATE_FILE = "state.json";

/** Its content. */
export interface StateFile {
  readonly folder: number;
  readonly snapshot: StatePoint | null;
  /** Whether no reader was ever held while it was written; absent in the states of early 0.1.0. */
  readonly unheld?: boolean;
  /** Records that were deleted, found before a rewrite that is still to be done. */
  readonly deleted?: readonly string[];
}

/** Of a state that is new. */
export const FIRST_STATE: StateFile = { folder: 1, snapshot: null, unheld: true };

/** The numbers of the state folders under `path`. */
export async function stateFoldersIn(fs: FileSystem, path: string): Promise<readonly number[]> {
  return (await fs.list(path)).filter((name) => /^\d+$/.test(name)).map(Number);
}

function isPoint(value: unknown): boolean {
  const { index, term } = value as StatePoint;
  return Number.isSafeInteger(index) && Number.isSafeInteger(term);
}

/** Undefined before the first start has written it. Throws STATE_DAMAGED. */
export async function readStateFile(fs: FileSystem, path: string): Promise<StateFile | undefined> {
  const name = join(path, STATE_FILE);
  const [bytes, folders] = await Promise.all([fs.readFile(name), stateFoldersIn(fs, path)]);
  if (!bytes) {
    if (folders.every((number) => number === FIRST_STATE.folder)) return undefined;
    throw fileDamaged(name, "it is missing");
  }
  const fields = parseJsonObject(bytes);
  if (!fields || !isIntact(fields, ["folder", "snapshot", "unheld", "deleted"])) {
    throw fileDamaged(name, "it is not what was written");
  }
  const { folder, snapshot = null, unheld, deleted } = fields as unknown as StateFile;
  if (snapshot !== null && !isPoint(snapshot)) throw fileDamaged(name, "it is not what was written");
  if (!folders.includes(folder)) throw fileDamaged(name, `the folder ${folder} that it names is missing`);
  return { folder, snapshot, unheld, deleted };
}

/** Replaces it, durably. */
export async function writeStateFile(fs: FileSystem, path: string, file: StateFile): Promise<void> {
  // Compat: a version without checksums adds to a file that is not `unheld`, and would keep the checksum.
  const bytes = Buffer.from(JSON.stringify(file.unheld ? withChecksum(file) : file));
  await writeFileAtomically(fs, path, STATE_FILE, bytes).catch((error: unknown) => {
    throw diskError(error, "writing", join(path, STATE_FILE));
  });
}
