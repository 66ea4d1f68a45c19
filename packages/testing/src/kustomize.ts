/** Builds a kustomization with the `kustomize` or `kubectl` on the PATH. */
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { dirname, join } from "node:path/posix";
import { promisify } from "node:util";
import { messageOf, textOfFile } from "@quorate/base";
import { yamlDocuments } from "@quorate/codec/yaml";
import { type ManifestFile, PROGRAM_LIMITS, rejectManifest } from "./manifest-files.ts";

const BUILDERS = [
  ["kustomize", "build"],
  ["kubectl", "kustomize"],
] as const;
/** Fields that change no object by themselves. */
const PASSIVE = new Set(["apiVersion", "kind", "metadata", "resources", "configurations"]);

/** The YAML that `kubectl apply -k` would apply. Throws BAD_MANIFEST. */
export async function buildKustomization(folder: string): Promise<string> {
  for (const [program, command] of BUILDERS) {
    try {
      return (await promisify(execFile)(program, [command, resolve(folder)], PROGRAM_LIMITS)).stdout;
    } catch (error) {
      const { code, stderr } = error as { code?: unknown; stderr?: string };
      if (code !== "ENOENT") rejectManifest(`${folder}: ${program}: ${stderr?.trim() || messageOf(error)}`);
    }
  }
  return rejectManifest(`${folder}: its kustomization needs kustomize or kubectl on the PATH; install one`);
}

/** Whether a kustomization does no more than list all of the `plain` files below it. */
export function onlyLists(kustomization: ManifestFile, plain: readonly ManifestFile[]): boolean {
  const folder = dirname(kustomization.path);
  const below = plain.filter(({ path }) => folder === "." || path.startsWith(`${folder}/`));
  try {
    const fields = yamlDocuments(textOfFile(kustomization.bytes))[0]?.value as { resources: string[] };
    const listed = new Set(fields.resources.map((path) => join(folder, path)));
    return (
      Object.entries(fields).every(([name, value]) => PASSIVE.has(name) || value === null) &&
      listed.size === below.length &&
      below.every(({ path }) => listed.has(path))
    );
  } catch {
    // kustomize reports what is wrong with it.
    return false;
  }
}
