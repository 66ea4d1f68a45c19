/**
 * The flag --feature-gates, with kube-apiserver's syntax.
 *
 * Deviation: kube-apiserver exits on an unknown gate, a locked one and an unmet dependency. Here each gets a
 * warning and the member starts, because tools such as kind pass the gates of whatever release they know.
 */
import { CodedError, escapeControlCharacters, parseBool } from "@quorate/base";
import {
  FEATURE_GATE_NAMES,
  type FeatureGateName,
  type FeatureGateSettings,
  FeatureGates,
  isFeatureGateName,
} from "@quorate/base/feature-gates";
import { type EffectiveVersion, versionText } from "@quorate/base/kubernetes-version";
import { API_SERVER_GATES } from "../generated/api-server-gates.ts";
import { GATE_LIMITS, type GateLimit } from "./gate-limits.ts";
import { suggestionFor } from "./suggestion.ts";

type Overrides = Partial<Record<FeatureGateName, boolean>>;
type Warn = (text: string) => void;

/** The names that set all gates of a stage which are not set by their own name. */
const STAGES = new Map([
  ["AllAlpha", "Alpha"],
  ["AllBeta", "Beta"],
]);

/** Gates of kube-controller-manager that the built-in controllers honour. */
const CONTROLLER_GATES: readonly FeatureGateName[] = ["PersistentVolumeClaimUnusedSinceTime"];

/** Parses `Name=true` strings; the last value of a name wins. Throws BAD_FLAGS for a malformed one. */
export function readFeatureGates(
  given: readonly string[],
  warnOfFlag: Warn,
  version?: EffectiveVersion,
): FeatureGateSettings {
  const defaults = new FeatureGates({ version });
  const warn: Warn = (text) => warnOfFlag(`--feature-gates: ${escapeControlCharacters(text)}`);
  const values = parse(given);
  const overrides: Overrides = {};
  for (const [all, stage] of STAGES) {
    const isOn = values.get(all);
    if (isOn === undefined) continue;
    for (const name of FEATURE_GATE_NAMES) {
      const spec = defaults.specOf(name);
      if (spec.stage === stage && !spec.isLocked) overrides[name] = isOn;
    }
  }
  for (const [name, isOn] of values) {
    if (STAGES.has(name)) continue;
    if (!isFeatureGateName(name)) {
      warn(
        `${name}=${isOn} has no effect: unknown feature gate${suggestionFor(name, [...FEATURE_GATE_NAMES, ...STAGES.keys()])}`,
      );
      continue;
    }
    const spec = defaults.specOf(name);
    if (spec.stage === "PreAlpha") {
      warn(
        `${name}=${isOn} has no effect: Kubernetes ${versionText(defaults.version.emulated)} has no such gate`,
      );
    } else if (!spec.isLocked) overrides[name] = isOn;
    else if (isOn !== spec.default)
      warn(`${name}=${isOn} has no effect: the gate is locked to ${spec.default}`);
  }
  applyLimits(overrides, defaults, values, warn);
  disableUnmetDependents(overrides, defaults, warn);
  return { overrides, version };
}

function parse(given: readonly string[]): Map<string, boolean> {
  const values = new Map<string, boolean>();
  for (const pair of given) {
    const [name = "", value = "", ...more] = pair.replace(/^\s*(kube)?\s*:/, "").split("=");
    const isOn = parseBool(value.trim().toLowerCase());
    if (isOn === undefined || more.length > 0 || name.trim() === "") {
      const text = JSON.stringify(pair);
      throw new CodedError("BAD_FLAGS", `--feature-gates must be like Name=true,Other=false, not ${text}`);
    }
    values.set(name.trim(), isOn);
  }
  return values;
}

/** Warns of values that do less than in kube-apiserver, and resets the gates that cannot be changed. */
function applyLimits(
  overrides: Overrides,
  defaults: FeatureGates,
  named: ReadonlyMap<string, boolean>,
  warn: Warn,
): void {
  const limits: Partial<Record<FeatureGateName, GateLimit>> = GATE_LIMITS;
  const consulted = new Set<string>([...API_SERVER_GATES, ...CONTROLLER_GATES]);
  for (const [name, isOn] of Object.entries(overrides) as [FeatureGateName, boolean][]) {
    const limit = limits[name];
    const isChanged = isOn !== defaults.isEnabled(name);
    if (limit?.kind === "partial") {
      const isAsked = isChanged || named.has(name);
      if (isAsked && isOn === limit.when) warn(`${name}=${isOn} is not fully supported: ${limit.why}`);
    } else if (isChanged && limit?.kind === "fixed") {
      delete overrides[name];
      warn(`${name}=${isOn} has no effect: ${limit.why}`);
    } else if (isChanged && named.has(name) && (limit !== undefined || !consulted.has(name))) {
      warn(`${name}=${isOn} has no effect: ${limit?.why ?? "it is a gate of other Kubernetes components"}`);
    }
  }
}

/** Bound: each round disables at least one gate. */
function disableUnmetDependents(overrides: Overrides, defaults: FeatureGates, warn: Warn): void {
  const isOn = (name: FeatureGateName) => overrides[name] ?? defaults.isEnabled(name);
  for (let isChanged = true; isChanged; ) {
    isChanged = false;
    for (const name of FEATURE_GATE_NAMES.filter(isOn)) {
      const unmet = defaults.dependenciesOf(name).filter((needed) => !isOn(needed));
      if (unmet.length === 0) continue;
      warn(`${name} is disabled, because it depends on ${unmet.join(" and ")}: enable both or neither`);
      overrides[name] = false;
      isChanged = true;
    }
  }
}
