/** etcd's feature gates, and the former flags that they replace. */
import { CodedError, lookupTable, parseBool } from "@quorate/base";
import type { GivenFlags } from "./given-flags.ts";
import { EXPERIMENTAL_FEATURES, FEATURES } from "./store-flags.ts";

function refuse(message: string): never {
  throw new CodedError("BAD_FLAGS", message);
}

/** A feature's stage in etcd. */
export function stageOf(feature: string): "ALPHA" | "BETA" {
  return FEATURES[feature] ? "BETA" : "ALPHA";
}

/** The effective feature gates. Throws BAD_FLAGS for unknown or conflicting ones. */
export function readFeatures(values: GivenFlags): Readonly<Record<string, boolean>> {
  const explicit: Record<string, boolean> = lookupTable();
  const given = values.list("feature-gates");
  for (const part of given) {
    const [name = "", value] = part.split("=").map((one) => one.trim());
    if (value === undefined) refuse(`missing bool value for ${name}`);
    const isOn = parseBool(value);
    if (isOn === undefined)
      refuse(`invalid value of ${name}=${value}, err: strconv.ParseBool: invalid syntax`);
    const isKnown = name === "AllAlpha" || name === "AllBeta" || Object.hasOwn(FEATURES, name);
    if (!isKnown) refuse(`unrecognized feature gate: ${name}`);
    explicit[name] = isOn;
  }
  const features: Record<string, boolean> = {};
  for (const [name, initial] of Object.entries(FEATURES)) {
    features[name] =
      explicit[name] ?? (stageOf(name) === "BETA" ? explicit.AllBeta : explicit.AllAlpha) ?? initial;
  }
  for (const [flag, feature] of Object.entries(EXPERIMENTAL_FEATURES)) {
    if (!values.isGiven(flag)) continue;
    const value = values.bool(flag);
    if (given.some((part) => part.startsWith(`${feature}=`))) {
      const gate = `--feature-gates=${feature}=${features[feature]}`;
      refuse(
        `cannot specify both flags: --${flag}=${value} and ${gate} at the same time, please just use ${gate}`,
      );
    }
    features[feature] = value;
  }
  if (features.LeaseCheckpointPersist && !features.LeaseCheckpoint) {
    refuse("enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint");
  }
  return features;
}
