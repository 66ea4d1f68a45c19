/** Configuration files that a running member reloads when they change. */
import { createHash } from "node:crypto";
import { readFile, stat } from "node:fs/promises";
import { CodedError, messageOf, textOfFile } from "@quorate/base";
import type { ConfigurationSource } from "@quorate/config";
import { parseYamlText } from "@quorate/host/read-yaml-file";

/** Reads reject with BAD_FLAGS naming flag and file. */
export function configurationSource(flag: string, path: string): ConfigurationSource {
  const fail = (why: string): never => {
    throw new CodedError("BAD_FLAGS", `${flag} ${path}: ${why}`);
  };
  return {
    async stamp() {
      const { ino, mtimeNs, ctimeNs, size } = await stat(path, { bigint: true });
      return [ino, mtimeNs, ctimeNs, size].join("/");
    },
    async read() {
      const bytes = await readFile(path).catch((error: unknown) =>
        fail(`it can't be read: ${messageOf(error)}`),
      );
      if (bytes.length === 0) fail("the file is empty");
      const hash = `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
      return { content: await parseYamlText(flag, path, textOfFile(bytes)), hash };
    },
  };
}
