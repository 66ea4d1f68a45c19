/** Layers of OCI images: uncompressed tar files. */
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { copyFile, mkdir, mkdtemp, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { run } from "../rig/command.ts";

/** A tar file and its OCI digest. */
export interface Layer {
  readonly path: string;
  readonly digest: string;
  readonly size: number;
}

/** Packs, into `directory`, what `fill` puts into an empty root. */
export async function makeLayer(directory: string, fill: (root: string) => Promise<unknown>): Promise<Layer> {
  await mkdir(directory, { recursive: true });
  const root = await mkdtemp(join(directory, "layer-"));
  await run(["chmod", "755", root]);
  await fill(root);
  const path = `${root}.tar`;
  await run(["tar", "-C", root, "--numeric-owner", "-cf", path, "."]);
  await rm(root, { recursive: true });
  const hash = createHash("sha256");
  await pipeline(createReadStream(path), hash);
  return { path, digest: `sha256:${hash.digest("hex")}`, size: (await stat(path)).size };
}

/** Copies files into a root: the keys are their paths in the image. */
export async function copyFiles(root: string, sources: Readonly<Record<string, string>>): Promise<void> {
  for (const [path, source] of Object.entries(sources)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await copyFile(source, join(root, path));
  }
}

/** Writes text files into a root: the keys are their paths in the image. */
export async function writeFiles(root: string, texts: Readonly<Record<string, string>>): Promise<void> {
  for (const [path, text] of Object.entries(texts)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), text);
  }
}
