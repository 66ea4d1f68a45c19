/** Loads the files of a manifest: a file, a folder, a URL, or a chart as a folder or an archive. */
import { readdir, readFile, stat } from "node:fs/promises";
import { join, sep } from "node:path";
import { gunzipSync } from "node:zlib";
import { CodedError, messageOf } from "@quorate/base";

/** One file, on disk or in an archive. */
export interface ManifestFile {
  /** Below the folder or in the archive, with slashes; "" for a file that was named itself. */
  readonly path: string;
  readonly bytes: Buffer;
}

/** The files that a manifest's name resolves to. */
export interface ManifestFiles {
  /** In the order of their paths. */
  readonly files: readonly ManifestFile[];
  /** The archive that they came from. */
  readonly archive?: Buffer;
}

const WANTED = /\.(ya?ml|json)$|(^|\/)Kustomization$|(^|\/)charts\/[^/]+\.tgz$/;
/** A dangling symlink beside a file with unsaved changes. */
const EMACS_LOCK = /(^|\/)\.#[^/]*$/;
/** Bound: how long a URL may take. */
const FETCH_MS = 30_000;
/** Bound: the unpacked size of an archive with its nested archives; Helm's limit for charts. */
const UNPACKED_MIB_MAX = 100;

/** Bound: the output and run time of helm and kustomize. */
export const PROGRAM_LIMITS = { maxBuffer: 256 << 20, timeout: 60_000 };

/** Throws BAD_MANIFEST. */
export function rejectManifest(message: string): never {
  throw new CodedError("BAD_MANIFEST", message);
}

/** Archives are unpacked in memory, the subcharts in them too. */
export async function manifestFiles(name: string): Promise<ManifestFiles> {
  const room = { bytes: UNPACKED_MIB_MAX << 20 };
  const isUrl = /^https?:\/\//.test(name);
  try {
    if (!isUrl && (await stat(name)).isDirectory())
      return { files: await opened(await inFolder(name), room) };
    const bytes = await (isUrl ? fetched(name) : readFile(name));
    const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
    return isGzip ? { files: await unpacked(bytes, room), archive: bytes } : { files: [{ path: "", bytes }] };
  } catch (error) {
    return rejectManifest(`${name}${isUrl ? " can't be fetched" : ""}: ${messageOf(error)}`);
  }
}

async function fetched(url: string): Promise<Buffer> {
  const response = await fetch(url, { signal: AbortSignal.timeout(FETCH_MS) });
  if (!response.ok) throw new Error(`${response.status} ${response.statusText}`);
  return Buffer.from(await response.arrayBuffer());
}

async function inFolder(folder: string): Promise<ManifestFile[]> {
  const files: ManifestFile[] = [];
  for (const name of await readdir(folder, { recursive: true })) {
    const path = name.replaceAll(sep, "/");
    if (!WANTED.test(path) || EMACS_LOCK.test(path)) continue;
    const file = join(folder, name);
    if (!(await stat(file)).isDirectory()) files.push({ path, bytes: await readFile(file) });
  }
  return files;
}

/** With the files of subcharts in place of their archives, and without what macOS puts beside files. */
async function opened(files: ManifestFile[], room: { bytes: number }): Promise<ManifestFile[]> {
  const out: ManifestFile[] = [];
  for (const file of files.sort((a, b) => (a.path < b.path ? -1 : 1))) {
    if (/(^|\/)\._/.test(file.path)) continue;
    const inner = file.path.endsWith(".tgz") ? await unpacked(file.bytes, room) : undefined;
    out.push(...(inner?.map(({ path, bytes }) => ({ path: `${file.path}/${path}`, bytes })) ?? [file]));
  }
  return out;
}

async function unpacked(archive: Buffer, room: { bytes: number }): Promise<ManifestFile[]> {
  const { Parser } = await import("tar/parse");
  let tar: Buffer;
  try {
    tar = gunzipSync(archive, { maxOutputLength: Math.max(1, room.bytes) });
  } catch (error) {
    throw new Error(`no whole .tgz of at most ${UNPACKED_MIB_MAX} MiB unpacked (${messageOf(error)})`);
  }
  room.bytes -= tar.length;
  const files: Promise<ManifestFile>[] = [];
  await new Promise((resolve, reject) => {
    const parser = new Parser({
      strict: true,
      filter: (path) => WANTED.test(path),
      onReadEntry: (entry) => {
        // A chart archive has one top-level folder.
        const path = entry.path.replace(/^[^/]+\//, "");
        files.push(entry.concat().then((bytes) => ({ path, bytes })));
      },
    });
    parser.on("error", reject).on("end", resolve).end(tar);
  });
  return opened(await Promise.all(files), room);
}
