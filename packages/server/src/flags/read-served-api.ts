/** Reads `--feature-gates` and `--runtime-config`; their parsers are loaded only where they are given. */
import type { ServedApi } from "../member/served-schema.ts";

/** The values of both flags. */
export interface ServedApiFlags {
  readonly featureGates?: readonly string[] | undefined;
  readonly runtimeConfig?: readonly string[] | undefined;
}

/** Throws BAD_FLAGS for a malformed value; `warn` is called for each one that can't be honoured. */
export async function readServedApi(flags: ServedApiFlags, warn: (text: string) => void): Promise<ServedApi> {
  const featureGates = flags.featureGates?.length
    ? (await import("./feature-gates.ts")).readFeatureGates(flags.featureGates, warn)
    : undefined;
  const runtimeConfig = flags.runtimeConfig?.length
    ? (await import("./runtime-config.ts")).readRuntimeConfig(flags.runtimeConfig, featureGates, warn)
    : undefined;
  return { featureGates, runtimeConfig };
}
