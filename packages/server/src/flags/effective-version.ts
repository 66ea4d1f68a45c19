/** The flags --kubernetes-version, --emulated-version and --min-compatibility-version. */
import { CodedError } from "@quorate/base";
import {
  type EffectiveVersion,
  EMULATED_RELEASES_MAX,
  effectiveVersion,
  isPreview,
  KUBERNETES,
  RELEASE_MINORS,
  versionText,
} from "@quorate/base/kubernetes-version";

/** The values of the three flags. */
export interface VersionFlags {
  readonly kubernetesVersion?: string | undefined;
  readonly emulatedVersion?: string | undefined;
  readonly minCompatibilityVersion?: string | undefined;
}

/**
 * The minor version of a release that is given as `1.35`, `v1.35`, `1.35.x` or with any patch version, as
 * envtest and kind write it, or as a server's gitVersion, such as `v1.38.0-rc.0`. Throws BAD_FLAGS, naming
 * `option`, for one that is not served.
 */
export function readRelease(text: string, option = "--kubernetes-version"): number {
  const minor = Number(
    /^v?1\.(\d+)(?:\.(?:x|\d+(?:(?:-[a-z]|\+)[\w.+-]+)?))?$/.exec(String(text).trim())?.[1],
  );
  if (RELEASE_MINORS.includes(minor)) return minor;
  const known = RELEASE_MINORS.map((one) => versionText(one) + (isPreview(one) ? " (preview)" : "")).join(
    ", ",
  );
  throw new CodedError(
    "BAD_FLAGS",
    `${option} ${JSON.stringify(text)} is not supported: use one of ${known}`,
  );
}

/** Throws BAD_FLAGS for a version that is malformed or out of range. */
export function readEffectiveVersion(flags: VersionFlags): EffectiveVersion {
  const release = flags.kubernetesVersion ? readRelease(flags.kubernetesVersion) : KUBERNETES.minor;
  const floor = release - EMULATED_RELEASES_MAX;
  // Deviation: the rules of gates that were locked before the oldest release do not exist.
  const oldest = Math.max(floor, RELEASE_MINORS[0]!);
  const emulated = readMinor("--emulated-version", flags.emulatedVersion, oldest, release) ?? release;
  const compatible = readMinor("--min-compatibility-version", flags.minCompatibilityVersion, floor, emulated);
  return effectiveVersion(release, emulated, compatible);
}

/** Reads kube-apiserver's syntax, `[kube=]major.minor`. The bounds are inclusive. */
function readMinor(flag: string, text: string | undefined, least: number, most: number): number | undefined {
  if (!text) return undefined;
  const minor = Number(/^\s*(?:kube\s*=\s*)?v?1\.(\d+)(?:\.0)?\s*$/.exec(text)?.[1]);
  if (minor >= least && minor <= most) return minor;
  const range = least === most ? versionText(most) : `one of ${versionText(least)} to ${versionText(most)}`;
  throw new CodedError("BAD_FLAGS", `${flag} ${JSON.stringify(text)} is not supported: use ${range}`);
}
