/** How much room the file system of a folder has left for this process. */
import { statfs } from "node:fs/promises";

/** The result of statfs; versions of Node before 24.5 leave `frsize` out. */
export interface FileSystemNumbers {
  readonly bavail: number;
  readonly blocks: number;
  readonly bsize: number;
  readonly frsize?: number;
}

/**
 * POSIX counts blocks in `frsize`; `bsize` is the preferred I/O size, and larger on virtiofs and the mounts
 * of Docker Desktop.
 */
export function spaceOf({ bavail, blocks, bsize, frsize }: FileSystemNumbers): {
  readonly freeBytes: number;
  readonly totalBytes: number;
} {
  const block = frsize || bsize;
  return { freeBytes: bavail * block, totalBytes: blocks * block };
}

/** Bytes free for an ordinary user, and in all. Rejects if the system does not report them. */
export async function diskSpaceOf(
  folder: string,
): Promise<{ readonly freeBytes: number; readonly totalBytes: number }> {
  return spaceOf(await statfs(folder));
}
