/** The Go sources of Kubernetes, at the versions that scripts/generate/kinds/go.mod pins. */
import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";

const PINNING_MODULE = fileURLToPath(new URL("../kinds", import.meta.url));
const directories: Record<string, string> = {};

/** The directory of a module such as `k8s.io/api` in Go's module cache; downloads it where it is missing. */
export function moduleDirectory(module: string): string {
  const options = { cwd: PINNING_MODULE, encoding: "utf8" } as const;
  directories[module] ??= JSON.parse(execFileSync("go", ["mod", "download", "-json", module], options)).Dir;
  return directories[module]!;
}
