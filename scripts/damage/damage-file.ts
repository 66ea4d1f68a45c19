/** What is done to one file of a data directory, and how a directory is compared with what it was. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import type { Random } from "../../packages/base/src/index.ts";

/** Every file and folder below `folder`, by its relative path; a folder has no content. */
export function readTree(folder: string): ReadonlyMap<string, Buffer | undefined> {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true });
  return new Map(
    entries.map((entry) => {
      const path = join(entry.parentPath, entry.name);
      return [relative(folder, path), entry.isFile() ? readFileSync(path) : undefined];
    }),
  );
}

/** The paths that have come, gone or changed since `before` was read. */
export function changesSince(before: ReturnType<typeof readTree>, folder: string): readonly string[] {
  const now = readTree(folder);
  return [...new Set([...before.keys(), ...now.keys()])].filter((path) => {
    const [was, is] = [before.get(path), now.get(path)];
    return before.has(path) !== now.has(path) || (was && is ? !was.equals(is) : was !== is);
  });
}

/** `state/3/000012.ldb` is of the kind `state/N.ldb`. */
export function kindOf(path: string): string {
  if (path.startsWith("lock")) return "lock/*";
  const name = basename(path).replace(/\d+/, "N").replace(".old", "");
  return path === basename(path) ? name : `${path.split(/[/\\]/)[0]}/${name}`;
}

/**
 * Near either end as often as anywhere: headers, indexes and footers are small. Zeros at the end don't count.
 */
function offsetIn(bytes: Buffer, random: Random): number {
  const used = Math.max(1, bytes.findLastIndex((byte) => byte !== 0) + 1);
  const near = random.int(Math.min(used, 2 ** (4 + random.int(9))));
  return [near, used - 1 - near, random.int(used), random.int(used)][random.int(4)]!;
}

/** Flips a bit of a file that is not empty, truncates it or zeroes a block; returns what was done. */
export function damageFile(path: string, random: Random): string {
  const bytes = readFileSync(path);
  const at = offsetIn(bytes, random);
  const how = random.int(3);
  if (how === 0) {
    const bit = random.int(8);
    bytes[at]! ^= 1 << bit;
    writeFileSync(path, bytes);
    return `bit ${bit} at ${at} flipped`;
  }
  if (how === 1) {
    writeFileSync(path, bytes.subarray(0, at));
    return `truncated to ${at} of ${bytes.length} bytes`;
  }
  const size = random.int(2) === 0 ? 512 : 4096;
  const start = at - (at % size);
  writeFileSync(path, bytes.fill(0, start, Math.min(bytes.length, start + size)));
  return `${size} bytes at ${start} zeroed`;
}
