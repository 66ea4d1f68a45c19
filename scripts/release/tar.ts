/** Tar files whose bytes depend only on the names, contents and executable bits of their files. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { createReadStream, createWriteStream } from "node:fs";
import { rm } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { createGzip } from "node:zlib";

/** Runs a program to its end; rejects with its stderr. */
export const run = promisify(execFile);

/** In hexadecimal. */
export async function sha256Of(path: string): Promise<string> {
  const hash = createHash("sha256");
  await pipeline(createReadStream(path), hash);
  return hash.digest("hex");
}

/** Packs entries of a directory, owned by root and modified at `time` (seconds since 1970). Needs GNU tar. */
export async function writeTar(path: string, directory: string, entries: string[], time: number) {
  const fixed = ["--format=gnu", "--sort=name", `--mtime=@${time}`, "--mode=go+rX", "--hard-dereference"];
  const owner = ["--owner=0", "--group=0", "--numeric-owner"];
  await run("tar", [...fixed, ...owner, "-C", directory, "-cf", path, ...[...entries].sort()]);
}

/** Replaces a file by its gzip, at another path. */
export async function gzipFile(from: string, to: string): Promise<void> {
  const chunkSize = 1 << 20;
  const input = createReadStream(from, { highWaterMark: chunkSize });
  await pipeline(input, createGzip({ chunkSize }), createWriteStream(to));
  await rm(from);
}
