/**
 * Kubernetes' feature gates as one immutable value, fixed when a server starts. Each server has its own, so
 * servers with different gates can share a process. Rules ask it; none compares version strings.
 */
import { GATE_DEPENDENCIES, GATE_SPECS } from "./generated/feature-gates.ts";
import { DEFAULT_VERSION, type EffectiveVersion } from "./kubernetes-version.ts";

/** The name of a gate, as `--feature-gates` spells it. */
export type FeatureGateName = keyof typeof GATE_SPECS;

/** `PreAlpha`: the release is older than the gate. */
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

const SPECS: Readonly<Record<FeatureGateName, readonly SpecRow[]>> = GATE_SPECS;
const DEPENDENCIES: Readonly<Partial<Record<FeatureGateName, readonly FeatureGateName[]>>> =
  GATE_DEPENDENCIES;

/** All gates, sorted by name. */
export const FEATURE_GATE_NAMES = Object.keys(SPECS) as readonly FeatureGateName[];

/** Whether Kubernetes has a gate of this name. */
export function isFeatureGateName(name: string): name is FeatureGateName {
  return Object.hasOwn(SPECS, name);
}

/** The gates that must be enabled for this one to be enabled. */
export function dependenciesOf(name: FeatureGateName): readonly FeatureGateName[] {
  return DEPENDENCIES[name] ?? [];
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

  /** The gate's stage and default in the release that is served. */
  specOf(name: FeatureGateName): FeatureSpec {
    const row = SPECS[name].findLast(
      (spec) => spec[0] <= this.version.emulated && (spec[4] ?? 0) <= this.version.minCompatibility,
    );
    return { stage: row?.[1] ?? "PreAlpha", default: row?.[2] ?? false, isLocked: row?.[3] ?? false };
  }
}

/** The gates of a kube-apiserver that was given none. */
export const DEFAULT_FEATURE_GATES = new FeatureGates();
