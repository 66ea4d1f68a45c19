/** The feature gates of one release, and the table of those of all releases. */
import type { ReleaseSource } from "../../../bench/src/targets/release-source.ts";
import { readConsulted } from "../gates/read-consulted.ts";
import { type GateSpec, readAliases, readDependencies, readGates } from "../gates/read-gates.ts";
import { writeSource } from "./output.ts";

/** What a release's sources say about its gates. */
export class ReleaseGates {
  readonly minor: number;
  readonly specs: ReadonlyMap<string, readonly GateSpec[]>;
  readonly dependencies: ReadonlyMap<string, readonly string[]>;
  /** The Go files of kube-apiserver that consult each gate. */
  readonly consulted: ReadonlyMap<string, readonly string[]>;
  /** The gates that are not locked in the release, or in one that it can emulate. */
  readonly settable: readonly string[];

  /** `oldest`: the minor version of the oldest release that is served. */
  constructor(source: ReleaseSource, oldest: number) {
    const aliases = readAliases(source);
    const nameOf = (identifier: string) => aliases.get(identifier) ?? identifier;
    this.minor = source.minor;
    this.specs = readGates(source);
    this.dependencies = new Map(
      [...readDependencies(source)].map(([name, needs]) => [nameOf(name), needs.map(nameOf)]),
    );
    this.consulted = readConsulted(source);
    this.settable = [...this.specs].flatMap(([name, specs]) => {
      const first = Math.max(
        0,
        specs.findLastIndex(({ since }) => since <= oldest),
      );
      return specs.slice(first).some((spec) => !spec.locked) ? name : [];
    });
  }
}

function specsText(specs: readonly GateSpec[]): string {
  const rows = specs.map(({ since, stage, default: isOn, locked, minCompatibility }) => {
    const rest = minCompatibility === undefined ? (locked ? [locked] : []) : [locked, minCompatibility];
    return `[${[since, `"${stage}"`, isOn, ...rest].join(", ")}]`;
  });
  return `[${rows.join(", ")}]`;
}

function namesText(names: readonly string[] = []): string {
  return `[${names.map((name) => `"${name}"`).join(", ")}]`;
}

/** Gates that a later release removed while they were off by default, and whose behaviour it kept. */
const MERGED = new Set(["PodGroupPreemptionPolicy"]);

/** The gates that `later` has removed although they were off by default in `base`, and no rule says how. */
export function removedWhileOff(base: ReleaseGates, later: ReleaseGates): string[] {
  return [...base.specs].flatMap(([name, specs]) => {
    const { default: isOn, locked } = specs.at(-1)!;
    const isOpen = !isOn && !locked && !later.specs.has(name) && !MERGED.has(name);
    return isOpen && base.consulted.has(name) ? `gate removed while off: ${name}` : [];
  });
}

/** The lines of `RELEASE_GATES` for one release. */
function differenceLines(base: ReleaseGates, own: ReleaseGates, names: readonly string[]): string[] {
  const reached = (specs: readonly GateSpec[] = []) => specs.filter(({ since }) => since <= own.minor);
  const specs = names.flatMap((name) => {
    const inherited = reached(base.specs.get(name));
    // A gate that a later release has removed keeps its last value, since rules still ask for it.
    const removed = own.minor > base.minor ? inherited.slice(-1) : [];
    const rows =
      own.specs.get(name) ??
      removed.map((spec) => ({ ...spec, stage: "PreAlpha", default: spec.default || MERGED.has(name) }));
    const text = specsText(reached(rows));
    return text === specsText(inherited) ? [] : `      ${name}: ${text},`;
  });
  const dependencies = [...own.specs.keys()].flatMap((name) => {
    const text = namesText(own.dependencies.get(name));
    return text === namesText(base.dependencies.get(name)) ? [] : `      ${name}: ${text},`;
  });
  return [
    `  ${own.minor}: {`,
    "    specs: {",
    ...specs,
    "    },",
    "    dependencies: {",
    ...dependencies,
    "    },",
    "  },",
  ];
}

/** Writes the gates of all releases; `base` is the default release. */
export function writeGateTables(base: ReleaseGates, others: readonly ReleaseGates[]): void {
  const all = [base, ...others];
  const names = [...new Set(all.flatMap(({ specs }) => [...specs.keys()]))].sort();
  writeSource("base", "feature-gates.ts", [
    "/** Stages in the default release, oldest first: minor version, " +
      "stage, default, locked, least compatible minor. */",
    "export const GATE_SPECS = {",
    ...names.map((name) => `  ${name}: ${specsText(base.specs.get(name) ?? [])},`),
    "} as const;",
    "",
    "/** The gates that must be enabled for a gate to be enabled. */",
    "export const GATE_DEPENDENCIES = {",
    ...[...base.dependencies].map(([name, needs]) => `  ${name}: ${namesText(needs)},`),
    "} as const;",
    "",
    "/** Where the other releases differ from the two tables above, by minor version. */",
    "export const RELEASE_GATES = {",
    ...others.flatMap((own) => differenceLines(base, own, names)),
    "} as const;",
  ]);
  const isConsulted = (name: string) =>
    all.some((one) => one.consulted.has(name) && one.settable.includes(name));
  writeSource("server", "api-server-gates.ts", [
    "/** The gates that kube-apiserver's own code consults, " +
      "except those that are locked in every release. */",
    "export const API_SERVER_GATES = [",
    ...names.filter(isConsulted).map((name) => `  "${name}",`),
    "] as const;",
  ]);
}
