/**
 * An audit log with its rotated files: `audit.log`, `audit-2026-01-31T12-00-00.000.log`, older ones perhaps
 * compressed. The newest events are found from the end, so that a large log is read quickly.
 */
import { createReadStream } from "node:fs";
import { open, readdir, stat } from "node:fs/promises";
import { basename, dirname, extname, join } from "node:path";
import { createInterface } from "node:readline";
import { createGunzip } from "node:zlib";

const PIECE_BYTES = 1 << 20;
const LINE_BREAK = 0x0a;

/** The log and its older files, the newest first. */
export async function auditFiles(path: string): Promise<string[]> {
  const extension = extname(path);
  const stem = `${basename(path, extension)}-`;
  const names = await readdir(dirname(path));
  const older = names.filter((name) => name.startsWith(stem) && /^\d{4}-.*\.\d{3}$/.test(timeOf(name)));
  const isOlder = (name: string) => [extension, `${extension}.gz`].some((end) => name.endsWith(end));
  function timeOf(name: string): string {
    return name
      .slice(stem.length)
      .replace(/\.gz$/, "")
      .slice(0, -extension.length || undefined);
  }
  return [
    path,
    ...older
      .filter(isOlder)
      .sort()
      .reverse()
      .map((name) => join(dirname(path), name)),
  ];
}

/** The lines of a file, or of its first `bytes`, in their order. */
export async function* linesOf(file: string, bytes = Number.POSITIVE_INFINITY): AsyncGenerator<string> {
  if (bytes === 0) return;
  const stream = createReadStream(file, { end: bytes - 1 });
  yield* createInterface({ input: file.endsWith(".gz") ? stream.pipe(createGunzip()) : stream });
}

/** The last lines that `isWanted`, at most `count`, the newest last; and how far the file was read. */
export async function lastLines(
  file: string,
  count: number,
  isWanted: (line: string) => boolean,
): Promise<{ readonly lines: string[]; readonly end: number }> {
  const lines: string[] = [];
  if (file.endsWith(".gz")) {
    for await (const line of linesOf(file)) {
      if (isWanted(line) && lines.push(line) > count) lines.shift();
    }
    return { lines, end: (await stat(file)).size };
  }
  const handle = await open(file);
  try {
    const { size } = await handle.stat();
    let end = size;
    // What comes before the first line break of a piece belongs to a line that begins in the piece before.
    let rest = Buffer.alloc(0);
    let wholeEnd: number | undefined;
    while (end > 0 && lines.length < count) {
      const start = Math.max(0, end - PIECE_BYTES);
      const piece = Buffer.alloc(end - start);
      await handle.read(piece, 0, piece.length, start);
      let bytes = Buffer.concat([piece, rest]);
      if (wholeEnd === undefined) {
        // The last line may still be written.
        const length = bytes.lastIndexOf(LINE_BREAK) + 1;
        if (length > 0) wholeEnd = start + length;
        bytes = bytes.subarray(0, length || bytes.length);
      }
      const first = start === 0 ? 0 : bytes.indexOf(LINE_BREAK) + 1;
      rest = start === 0 ? Buffer.alloc(0) : Buffer.from(bytes.subarray(0, first || bytes.length));
      const found = first === 0 && start > 0 ? [] : bytes.toString("utf8", first).split("\n").reverse();
      for (const line of found) {
        if (line !== "" && lines.length < count && isWanted(line)) lines.push(line);
      }
      end = start;
    }
    return { lines: lines.reverse(), end: wholeEnd ?? 0 };
  } finally {
    await handle.close();
  }
}
