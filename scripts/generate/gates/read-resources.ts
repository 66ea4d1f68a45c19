/** Reads when a built-in resource is served: the gate that it needs, and the releases that have it. */
import { existsSync, globSync, readFileSync } from "node:fs";
import type { ReleaseSource } from "../../../bench/src/targets/release-source.ts";

const GATED_STORAGE = /resource := "(\w+)";.*\n\s+if \w+\.DefaultFeatureGate\.Enabled\(features\.(\w+)\)/g;

/** The gate of each resource that has one, by `<resource>.<group>`. */
export function readResourceGates(source: ReleaseSource): Map<string, string> {
  const gates = new Map<string, string>();
  const cwd = `${source.directory("k8s.io/kubernetes")}/pkg/registry`;
  for (const file of globSync("*/rest/storage_*.go", { cwd }).sort()) {
    for (const [, resource, gate] of readFileSync(`${cwd}/${file}`, "utf8").matchAll(GATED_STORAGE)) {
      gates.set(`${resource}.${file.split("/")[0]}.k8s.io`, gate!);
    }
  }
  return gates;
}

interface GroupVersion {
  readonly group: string;
  readonly version: string;
}

/** The Go module with the types whose model names begin with `io.k8s.<name>`. */
export function typesModule(source: ReleaseSource, name: string): string {
  const moved = "k8s.io/apiextensions-api";
  return name === "apiextensions-apiserver" && source.hasModule(moved) ? moved : `k8s.io/${name}`;
}

/** The Go module that has the types of an API version, and their folder in it. */
export function typesPackage(source: ReleaseSource, of: GroupVersion): [module: string, folder: string] {
  const { group, version } = of;
  const name = group === "internal.apiserver.k8s.io" ? "apiserverinternal" : group.split(".")[0] || "core";
  const module = { apiextensions: "apiextensions-apiserver", apiregistration: "kube-aggregator" }[name];
  if (module === undefined) return ["k8s.io/api", `${name}/${version}`];
  return [typesModule(source, module), `pkg/apis/${name}/${version}`];
}

/** The directory of the Go types of an API version. */
export function typesDirectory(source: ReleaseSource, of: GroupVersion): string {
  const [module, folder] = typesPackage(source, of);
  return `${source.directory(module)}/${folder}`;
}

/** The minor versions that introduce, deprecate and remove a kind, as far as they are declared. */
export function readLifecycle(source: ReleaseSource, row: GroupVersion, kind: string): number[] {
  const file = `${typesDirectory(source, row)}/zz_generated.prerelease-lifecycle.go`;
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  return ["Introduced", "Deprecated", "Removed"].flatMap((event) => {
    const minor = new RegExp(`\\*${kind}\\) APILifecycle${event}\\(.*\\n\\s+return 1, (\\d+)`).exec(
      text,
    )?.[1];
    return minor === undefined ? [] : [Number(minor)];
  });
}
