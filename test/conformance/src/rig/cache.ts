/** What takes long to download or build is kept under node_modules/.cache, whole or not at all. */
import { existsSync } from "node:fs";
import { mkdir, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

/** The cache directory; `QUORATE_CONFORMANCE_CACHE` names another. */
export const CACHE =
  process.env.QUORATE_CONFORMANCE_CACHE ??
  fileURLToPath(new URL("../../../../node_modules/.cache/quorate-conformance", import.meta.url));

/** The path of a cached file or directory. If it is missing, `make` creates it at the path it is given. */
export async function cached(name: string, make: (path: string) => Promise<unknown>): Promise<string> {
  const path = join(CACHE, name);
  if (existsSync(path)) return path;
  await mkdir(dirname(path), { recursive: true });
  const partial = `${path}.${process.pid}`;
  try {
    await make(partial);
    await rename(partial, path);
  } finally {
    await rm(partial, { recursive: true, force: true });
  }
  return path;
}
