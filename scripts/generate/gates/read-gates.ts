/** Reads the feature gates that kube-apiserver registers: Kubernetes' own list, and those of client-go. */
import { readFileSync } from "node:fs";
import type { ReleaseSource } from "../../../bench/src/targets/release-source.ts";

/** One stage in the life of a gate; versions are minor versions of Kubernetes 1. */
export interface GateSpec {
  readonly since: number;
  readonly stage: string;
  readonly default: boolean;
  readonly locked: boolean;
  readonly minCompatibility: number | undefined;
}

const LIST = "test/compatibility_lifecycle/reference/versioned_feature_list.yaml";

/** Reads the `key: value` pairs of one stage, as YAML and a Go literal both write them. */
function specOf(text: string): GateSpec {
  const read = (key: string) =>
    new RegExp(`\\b${key}: (?:version\\.MustParse\\()?"?([\\w.]+)`, "i").exec(text)?.[1];
  const minorOf = (version: string | undefined) => (version ? Number(version.split(".")[1]) : undefined);
  const since = minorOf(read("version"));
  const stage = read("preRelease");
  if (since === undefined || stage === undefined) throw new Error(`cannot read the gate stage ${text}`);
  return {
    since,
    stage,
    default: read("default") === "true",
    locked: read("lockToDefault") === "true",
    minCompatibility: minorOf(read("minCompatibilityVersion")),
  };
}

/** The body of the Go map literal that is assigned to `name`, without comments; "" if there is none. */
function mapLiteral(file: string, name: string): string {
  const body = new RegExp(`^var ${name} = .*\\{\\n([^]*?)^\\}`, "m").exec(readFileSync(file, "utf8"))?.[1];
  return body?.replace(/\/\/.*/g, "") ?? "";
}

/** The stages of every gate, oldest first, by name. */
export function readGates(source: ReleaseSource): Map<string, GateSpec[]> {
  const gates = new Map<string, GateSpec[]>();
  const list = readFileSync(`${source.directory("k8s.io/kubernetes")}/${LIST}`, "utf8");
  for (const entry of list.split(/^- name: /m).slice(1)) {
    const [head = "", ...specs] = entry.split(/^ {2}- /m);
    gates.set(head.split("\n")[0]!, specs.map(specOf));
  }
  const file = `${source.directory("k8s.io/client-go")}/features/known_features.go`;
  const ofClient = mapLiteral(file, "defaultVersionedKubernetesFeatureGates");
  for (const [, name, specs] of ofClient.matchAll(/^\t(\w+): \{\n([\s\S]*?)^\t\}/gm)) {
    gates.set(name!, specs!.trim().split("\n").map(specOf));
  }
  // Before 1.36 client-go's gates had no versions.
  for (const [, name, spec] of mapLiteral(file, "defaultKubernetesFeatureGates").matchAll(
    /^\t(\w+):\s+(.*)/gm,
  )) {
    gates.set(name!, [specOf(`${spec} version: 1.0`)]);
  }
  return new Map([...gates].sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** The gates that each gate needs; gates that need none are left out. */
export function readDependencies(source: ReleaseSource): Map<string, string[]> {
  const file = `${source.directory("k8s.io/kubernetes")}/pkg/features/kube_features.go`;
  const body = mapLiteral(file, "defaultKubernetesFeatureGateDependencies");
  const nameOf = (expression: string) => /(\w+)\)?\s*$/.exec(expression)![1]!;
  return new Map(
    [...body.matchAll(/(\w+):\s+\{([^}]+)\}/g)].map(([, name, needs]) => [
      name!,
      needs!.split(",").map(nameOf),
    ]),
  );
}

/** The identifiers of gates whose name in `--feature-gates` is another, with that name. */
export function readAliases(source: ReleaseSource): Map<string, string> {
  const file = `${source.directory("k8s.io/kubernetes")}/pkg/features/kube_features.go`;
  const constants = [
    ...readFileSync(file, "utf8").matchAll(/^\t(\w+)(?: featuregate\.Feature)? = "(\w+)"/gm),
  ];
  return new Map(constants.filter(([, id, name]) => id !== name).map(([, id, name]) => [id!, name!]));
}
