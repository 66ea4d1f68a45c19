/** Finds the gates that kube-apiserver's own code consults, as opposed to that of other components. */
import { globSync, readFileSync } from "node:fs";
import type { ReleaseSource } from "../../../bench/src/targets/release-source.ts";

const PACKAGES = "api,apis,auth,controlplane,kubeapiserver,printers,quota,registry,serviceaccount";
const OF_KUBERNETES = `{cmd/kube-apiserver,plugin,pkg/{${PACKAGES}}}`;
const SOURCES = [
  ["k8s.io/kubernetes", OF_KUBERNETES],
  ["k8s.io/apiserver", "{pkg,plugin}"],
  ["k8s.io/apiextensions-apiserver", "pkg"],
  ["k8s.io/kube-aggregator", "pkg"],
] as const;
const NOT_PRODUCT = /_test\.go$|\/(test|testing|features|fuzzer)\//;

/** The Go files that name each identifier of a `features` package. */
export function readConsulted(source: ReleaseSource): Map<string, string[]> {
  const files = new Map<string, string[]>();
  for (const [module, folders] of SOURCES) {
    const cwd = source.directory(module);
    for (const file of globSync(`${folders}/**/*.go`, { cwd }).sort()) {
      if (NOT_PRODUCT.test(file)) continue;
      const uses = readFileSync(`${cwd}/${file}`, "utf8").matchAll(/features?\.([A-Z]\w+)/g);
      for (const name of new Set([...uses].map((use) => use[1]!))) {
        files.set(name, [...(files.get(name) ?? []), `${module}/${file}`]);
      }
    }
  }
  return files;
}
