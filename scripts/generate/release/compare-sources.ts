/** Finds what differs between two releases and is in no table: rules in Go, flags and admission plugins. */
import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import type { ReleaseSource } from "../../../bench/src/targets/release-source.ts";

const RULES = [
  [
    "k8s.io/kubernetes",
    "pkg/{apis/*/validation/*,apis/*/v*/defaults,api/*/*," +
      "registry/**/strategy,printers/internalversion/printers}.go",
  ],
  ["k8s.io/kubernetes", "{plugin/pkg/admission/**/*,plugin/pkg/auth/authorizer/node/*}.go"],
  ["k8s.io/apiextensions-apiserver", "pkg/{apis/apiextensions/validation/*,registry/*/strategy}.go"],
  ["k8s.io/apiserver", "pkg/cel/{environment,library}/*.go"],
  ["k8s.io/pod-security-admission", "policy/*.go"],
] as const;

/** The bodies of the functions in the files of `RULES`, without comments, by `<file>: <name>`. */
function readFunctions(source: ReleaseSource): Map<string, string> {
  const functions = new Map<string, string>();
  for (const [module, pattern] of RULES) {
    const cwd = source.directory(module);
    for (const file of globSync(pattern, { cwd }).filter((name) => !/_test\.go$|zz_generated/.test(name))) {
      const text = readFileSync(`${cwd}/${file}`, "utf8").replace(/^\s*\/\/.*/gm, "");
      for (const [body, name] of text.matchAll(/^(?:func (?:\(.*?\) )?|var )(\w+).*[{(]\n[\s\S]*?^[})]/gm)) {
        const key = `${module}/${file}: ${name}`;
        functions.set(key, (functions.get(key) ?? "") + body.replace(/\s+/g, ""));
      }
    }
  }
  return functions;
}

/** A line for each Go file, with its functions that only one release has, or that they have differently. */
export function changedRules(a: ReleaseSource, b: ReleaseSource): string[] {
  const [ofA, ofB] = [readFunctions(a), readFunctions(b)];
  const keys = [...new Set([...ofA.keys(), ...ofB.keys()])].filter((key) => ofA.get(key) !== ofB.get(key));
  const byFile = Map.groupBy(keys.sort(), (key) => key.split(": ")[0]);
  return [...byFile].map(
    ([file, all]) => `rules in ${file}: ${all.map((key) => key.split(": ")[1]).join(", ")}`,
  );
}

/** The flags and admission plugins that this kube-apiserver's `--help` names and `known` does not. */
export function unknownOptions(apiserver: string, known: { flags: string[]; plugins: string[] }): string[] {
  const help = execFileSync(apiserver, ["--help"], { encoding: "utf8" });
  const flags = [...help.matchAll(/^ {2,6}(?:-\w, )?--([\w-]+)/gm)].map((match) => match[1]!);
  const plugins = /list of admission plugins: ([\w, ]+)/.exec(help)?.[1]?.split(", ") ?? [];
  return [
    ...flags
      .filter((name) => !known.flags.includes(name) && name !== "help" && name !== "version")
      .map((name) => `new flag: --${name}`),
    ...plugins.filter((name) => !known.plugins.includes(name)).map((name) => `new admission plugin: ${name}`),
  ];
}
