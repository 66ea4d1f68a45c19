/**
 * The files of a directory of manifests as one configuration: `.yaml`, `.yml` and `.json` in the order of
 * their names, each with any number of documents.
 */

import { createHash } from "node:crypto";
import { readdir, readFile, stat } from "node:fs/promises";
import { extname, join } from "node:path";
import type { ManifestDocument } from "@quorate/admission";
import { CodedError, messageOf, textOfFile } from "@quorate/base";
import type { ConfigurationSource } from "@quorate/config";
import { yamlContents } from "@quorate/host/read-yaml-file";

const EXTENSIONS: ReadonlySet<string> = new Set([".yaml", ".yml", ".json"]);

/** Rejects with CodedError `BadManifest` that names the directory or the file. */
export function manifestDirectory(directory: string): ConfigurationSource {
  return {
    async stamp() {
      const stamps = (await filesIn(directory)).map(async (file) => {
        const { ino, mtimeNs, ctimeNs, size } = await stat(file, { bigint: true });
        return [file, ino, mtimeNs, ctimeNs, size].join("/");
      });
      return (await Promise.all(stamps)).join("\n");
    },
    async read() {
      const hash = createHash("sha256");
      const content: ManifestDocument[] = [];
      for (const file of await filesIn(directory)) {
        const bytes = await readFile(file).catch((error: unknown) => fail(file, messageOf(error)));
        if (bytes.length === 0) continue;
        hash.update(bytes).update("\0");
        content.push(...(await documentsOf(file, textOfFile(bytes))));
      }
      return { content, hash: `sha256:${hash.digest("hex")}` };
    },
  };
}

async function filesIn(directory: string): Promise<string[]> {
  const entries = await readdir(directory, { withFileTypes: true }).catch((error: unknown) =>
    fail(directory, messageOf(error)),
  );
  // Kubernetes mounts files of ConfigMaps as links.
  return entries
    .filter((entry) => !entry.isDirectory() && EXTENSIONS.has(extname(entry.name).toLowerCase()))
    .map(({ name }) => join(directory, name))
    .sort();
}

async function documentsOf(file: string, text: string): Promise<ManifestDocument[]> {
  const contents = await yamlContents(text, (why) => fail(file, why));
  return contents.map((content) => ({ file, content }));
}

function fail(place: string, why: string): never {
  throw new CodedError("BadManifest", `${place}: ${why}`);
}
