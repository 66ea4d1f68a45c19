/** Reads when a built-in resource is served: the gate that it needs, and the releases that have it. */
import { existsSync, globSync, readFileSync } from "node:fs";
import { moduleDirectory } from "./go-modules.ts";

/** A version of a group with its resources, as resources.json lists it. */
export interface VersionRow {
  readonly group: string;
  readonly version: string;
  readonly resources: readonly {
    readonly resource: string;
    readonly kind: string;
    storageVersion?: string;
  }[];
}

const GATED_STORAGE = /resource := "(\w+)";.*\n\s+if \w+\.DefaultFeatureGate\.Enabled\(features\.(\w+)\)/g;

/** The gate of each resource that has one, by `<resource>.<group>`. */
export function readResourceGates(): Map<string, string> {
  const gates = new Map<string, string>();
  const cwd = `${moduleDirectory("k8s.io/kubernetes")}/pkg/registry`;
  for (const file of globSync("*/rest/storage_*.go", { cwd }).sort()) {
    for (const [, resource, gate] of readFileSync(`${cwd}/${file}`, "utf8").matchAll(GATED_STORAGE)) {
      gates.set(`${resource}.${file.split("/")[0]}.k8s.io`, gate!);
    }
  }
  return gates;
}

/** The directory of the Go types of an API version. */
export function typesDirectory({ group, version }: Pick<VersionRow, "group" | "version">): string {
  const name = group === "internal.apiserver.k8s.io" ? "apiserverinternal" : group.split(".")[0] || "core";
  const module = { apiextensions: "apiextensions-apiserver", apiregistration: "kube-aggregator" }[name];
  const root = module ? `${moduleDirectory(`k8s.io/${module}`)}/pkg/apis` : moduleDirectory("k8s.io/api");
  return `${root}/${name}/${version}`;
}

/** The minor versions that introduce, deprecate and remove a kind, as far as they are declared. */
export function readLifecycle(row: VersionRow, kind: string): number[] {
  const file = `${typesDirectory(row)}/zz_generated.prerelease-lifecycle.go`;
  const source = existsSync(file) ? readFileSync(file, "utf8") : "";
  return ["Introduced", "Deprecated", "Removed"].flatMap((event) => {
    const minor = new RegExp(`\\*${kind}\\) APILifecycle${event}\\(.*\\n\\s+return 1, (\\d+)`).exec(
      source,
    )?.[1];
    return minor === undefined ? [] : [Number(minor)];
  });
}
