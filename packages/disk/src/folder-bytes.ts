/** The total size of a folder's files, tolerating files that are added or removed meanwhile. */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";

/** A large state has thousands, and each stat takes a turn. Bound: what WAL writes queue behind. */
const FILES_AT_ONCE = 128;

/** The sum of the sizes of the files directly in `folder`; 0 if there is none. */
export async function folderBytes(folder: string): Promise<number> {
  let bytes = 0;
  const names = await readdir(folder).catch(() => []);
  for (let at = 0; at < names.length; at += FILES_AT_ONCE) {
    const asked = names.slice(at, at + FILES_AT_ONCE).map((name) => stat(join(folder, name)).catch(() => {}));
    for (const entry of await Promise.all(asked)) if (entry?.isFile()) bytes += entry.size;
  }
  return bytes;
}
