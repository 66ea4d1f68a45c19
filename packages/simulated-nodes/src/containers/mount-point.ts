/**
 * Mount points in a container's root. Its `/etc` and `/usr` are the host's and read-only: to hold a mount
 * point, such a directory becomes a directory of symlinks to the host's entries.
 */
import { lstat, mkdir, readdir, readlink, rm, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";

/** The target of the symlinks: the host's directories are visible in this directory of the root. */
export const MIRRORED = "/.machine";

const OF_MACHINE = new Set(["bin", "sbin", "lib", "lib32", "lib64", "usr", "opt", "etc"]);

/** Creates the absolute `path` as a directory or file of the container's own. */
export async function makeMountPoint(root: string, path: string, isFile: boolean): Promise<void> {
  let [, first = "", ...rest] = path.split("/");
  if (OF_MACHINE.has(first)) {
    // `/lib` is `usr/lib` on many machines.
    const link = await readlink(`/${first}`).catch(() => undefined);
    if (link !== undefined) [first = "", ...rest] = [...link.split("/").filter(Boolean), ...rest];
    await mkdir(join(root, MIRRORED, first), { recursive: true });
    let folder = `/${first}`;
    for (const part of rest) {
      await mirror(root, folder);
      folder = join(folder, part);
      if (await isLink(join(root, folder))) await rm(join(root, folder));
    }
  }
  const place = join(root, first, ...rest);
  await mkdir(isFile ? dirname(place) : place, { recursive: true });
  if (isFile) await writeFile(place, "", { flag: "a" });
}

/** A directory of symlinks to the entries of the host's directory. */
async function mirror(root: string, folder: string): Promise<void> {
  await mkdir(join(root, folder), { recursive: true });
  for (const name of await readdir(folder).catch(() => [])) {
    await symlink(join(MIRRORED, folder, name), join(root, folder, name)).catch(() => {});
  }
}

async function isLink(path: string): Promise<boolean> {
  const found = await lstat(path).catch(() => undefined);
  return found?.isSymbolicLink() ?? false;
}
