/**
 * Kubernetes' feature gates as one immutable value, fixed when a server starts. Each server has its own, so
 * servers with different gates can share a process. Rules ask it; none compares version strings.
 */
import { GATE_DEPENDENCIES, GATE_SPECS, RELEASE_GATES } from "./generated/feature-gates.ts";
import { DEFAULT_VERSION, type EffectiveVersion } from "./kubernetes-version.ts";
import { RELEASE_CHANGES, type ReleaseChange } from "./release-changes.ts";

export type { ReleaseChange };

/** The name of a gate, as `--feature-gates` spells it. */
export type FeatureGateName = keyof typeof GATE_SPECS;

/** `PreAlpha`: the release does not have the gate: not yet, or no longer. */
export type FeatureStage = "PreAlpha" | "Alpha" | "Beta" | "GA" | "Deprecated";

/** What a gate is in one release. */
export interface FeatureSpec {
  readonly stage: FeatureStage;
  readonly default: boolean;
  readonly isLocked: boolean;
}

/** What a `FeatureGates` is made of. Plain data, so that it can be sent to another process. */
export interface FeatureGateSettings {
  /** The gates that differ from their defaults. */
  readonly overrides?: Readonly<Partial<Record<FeatureGateName, boolean>>>;
  /** The versions whose gates and defaults apply; absent: the default release. */
  readonly version?: EffectiveVersion | undefined;
}

type SpecRow = readonly [
  since: number,
  stage: FeatureStage,
  isOn: boolean,
  isLocked?: boolean,
  minCompatibility?: number,
];

type ByGate<Value> = Readonly<Partial<Record<FeatureGateName, Value>>>;

const SPECS: Readonly<Record<FeatureGateName, readonly SpecRow[]>> = GATE_SPECS;
const DEPENDENCIES: ByGate<readonly FeatureGateName[]> = GATE_DEPENDENCIES;
const OF_RELEASES: Readonly<
  Record<number, { specs: ByGate<readonly SpecRow[]>; dependencies: typeof DEPENDENCIES }>
> = RELEASE_GATES;

/** The gates of all releases, sorted by name. */
export const FEATURE_GATE_NAMES = Object.keys(SPECS) as readonly FeatureGateName[];

/** Whether Kubernetes has a gate of this name. */
export function isFeatureGateName(name: string): name is FeatureGateName {
  return Object.hasOwn(SPECS, name);
}

/** The feature gates of one server. */
export class FeatureGates {
  /** The versions that the server was started with. */
  readonly version: EffectiveVersion;
  readonly #enabled: ReadonlySet<FeatureGateName>;

  constructor({ overrides = {}, version = DEFAULT_VERSION }: FeatureGateSettings = {}) {
    this.version = version;
    this.#enabled = new Set(
      FEATURE_GATE_NAMES.filter((name) => overrides[name] ?? this.specOf(name).default),
    );
  }

  isEnabled(name: FeatureGateName): boolean {
    return this.#enabled.has(name);
  }

  /** Whether the release has a change that no gate guards. */
  hasChange(name: ReleaseChange): boolean {
    const since: number | readonly number[] = RELEASE_CHANGES[name];
    const { release } = this.version;
    return typeof since === "number" ? since <= release : since.includes(release);
  }

  /** The gates that must be enabled for this one to be enabled. */
  dependenciesOf(name: FeatureGateName): readonly FeatureGateName[] {
    if (this.specOf(name).stage === "PreAlpha") return [];
    return OF_RELEASES[this.version.release]?.dependencies[name] ?? DEPENDENCIES[name] ?? [];
  }

  /** The gate's stage and default in the release that is served. */
  specOf(name: FeatureGateName): FeatureSpec {
    const row = (OF_RELEASES[this.version.release]?.specs[name] ?? SPECS[name]).findLast(
      (spec) => spec[0] <= this.version.emulated && (spec[4] ?? 0) <= this.version.minCompatibility,
    );
    return { stage: row?.[1] ?? "PreAlpha", default: row?.[2] ?? false, isLocked: row?.[3] ?? false };
  }
}

/** The gates of a kube-apiserver that was given none. */
export const DEFAULT_FEATURE_GATES = new FeatureGates();
