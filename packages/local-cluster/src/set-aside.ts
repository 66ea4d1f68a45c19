/** Moves the directory of a member that does not run out of the way: nothing that holds data is deleted. */
import { readdir, rename, rm, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { hasCode } from "@quorate/base";
import { DataDirectory } from "@quorate/disk";

/**
 * Resolves with the new place, `<path>.before-<why>-<n>`; undefined where there was nothing to keep. Throws
 * DIRECTORY_LOCKED where the member runs.
 */
export async function setAside(path: string, why: string): Promise<string | undefined> {
  const names = await readdir(path).catch(() => []);
  if (names.length === 0) return undefined;
  const directory = await DataDirectory.open({ path }).catch((error: unknown) => {
    // A damaged member.json is found only once the lock was taken.
    if (!hasCode(error, "STATE_DAMAGED")) throw error;
  });
  await directory?.close();
  const hasData = await Promise.all(["member.json", "log", "state"].map((name) => exists(join(path, name))));
  if (!hasData.includes(true)) {
    await rm(path, { recursive: true });
    return undefined;
  }
  for (let n = 1; ; n++) {
    const aside = `${path}.before-${why}-${n}`;
    if (await exists(aside)) continue;
    await rename(path, aside);
    return aside;
  }
}

/** Where the member's newest data is: at `path`, or else where `setAside` last moved it. */
export async function newestDataOf(path: string, why: string): Promise<string | undefined> {
  if (await exists(join(path, "member.json"))) return path;
  const prefix = `${basename(path)}.before-${why}-`;
  const names = await readdir(dirname(path)).catch(() => []);
  const numbers = names.flatMap(
    (name) => (name.startsWith(prefix) && Number(name.slice(prefix.length))) || [],
  );
  return numbers.length > 0 ? `${path}.before-${why}-${Math.max(...numbers)}` : undefined;
}

function exists(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}
