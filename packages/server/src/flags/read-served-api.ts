/** Reads the flags that choose which API is served; their parsers are loaded only where they are given. */
import type { FeatureGateSettings } from "@quorate/base/feature-gates";
import { gitVersionOf, isPreview, versionText } from "@quorate/base/kubernetes-version";
import type { ServedApi } from "../member/served-schema.ts";
import { readEffectiveVersion, type VersionFlags } from "./effective-version.ts";

/** The values of the version flags, `--feature-gates` and `--runtime-config`. */
export interface ServedApiFlags extends VersionFlags, Omit<ServedApi, "featureGates" | "runtimeConfig"> {
  readonly featureGates?: readonly string[] | undefined;
  readonly runtimeConfig?: readonly string[] | undefined;
}

/** Throws BAD_FLAGS for a malformed value; `warn` is called for each one that can't be honoured. */
export async function readServedApi(flags: ServedApiFlags, warn: (text: string) => void): Promise<ServedApi> {
  const hasVersion = flags.kubernetesVersion || flags.emulatedVersion || flags.minCompatibilityVersion;
  const version = hasVersion ? readEffectiveVersion(flags) : undefined;
  if (version && isPreview(version.release)) {
    const [name, source] = [versionText(version.release), gitVersionOf(version.release)];
    warn(`Kubernetes ${name} is a preview of ${source}: its API may change, so keep no data that you need`);
  }
  const featureGates: FeatureGateSettings | undefined = flags.featureGates?.length
    ? (await import("./feature-gates.ts")).readFeatureGates(flags.featureGates, warn, version)
    : version && { version };
  const runtimeConfig = flags.runtimeConfig?.length
    ? await (await import("./runtime-config.ts")).readRuntimeConfig(flags.runtimeConfig, featureGates, warn)
    : undefined;
  const { emulationForwardCompatible, runtimeConfigEmulationForwardCompatible } = flags;
  return { featureGates, runtimeConfig, emulationForwardCompatible, runtimeConfigEmulationForwardCompatible };
}
