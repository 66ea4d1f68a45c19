/** Which kube-apiserver is compared: a release, or the default one while it emulates an earlier release. */
import { FeatureGates, isFeatureGateName } from "@quorate/base/feature-gates";
import {
  type EffectiveVersion,
  effectiveVersion,
  KUBERNETES,
  versionText,
} from "@quorate/base/kubernetes-version";
import { readServedApi } from "@quorate/server/read-served-api";
import type { Profile } from "./profile.ts";

const GATES_FLAG = "--feature-gates=";
/** With GenericWorkload, kube-apiserver 1.36 never gets ready unless it serves this version. */
const WORKLOADS_OF_1_36 = "--runtime-config=scheduling.k8s.io/v1alpha2=true";

/** Reads `1.35`, or `1.37-as-1.35` for an emulated version. Throws for a version that is not served. */
export async function readTarget(name: string): Promise<EffectiveVersion> {
  const [kubernetesVersion, emulatedVersion] = name.split("-as-");
  const { featureGates } = await readServedApi({ kubernetesVersion, emulatedVersion }, () => {});
  return featureGates?.version ?? effectiveVersion(KUBERNETES.minor);
}

/** The inverse of `readTarget`. */
export function targetName({ release, emulated }: EffectiveVersion): string {
  return versionText(release) + (emulated === release ? "" : `-as-${versionText(emulated)}`);
}

/** Under emulation kube-apiserver does not get ready with alpha gates. */
export function canRun({ alpha, flags = [] }: Profile, { release, emulated }: EffectiveVersion): boolean {
  return release === emulated || !(alpha || flags.some((flag) => flag.includes("GenericWorkload=true")));
}

/** A profile as a target can take it: kube-apiserver exits on a gate that it lacks, or has locked. */
export async function profileFor(profile: Profile, version: EffectiveVersion): Promise<Profile> {
  if (version.release === KUBERNETES.minor && version.emulated === version.release) return profile;
  const { flags = [] } = profile;
  const defaults = new FeatureGates({ version });
  const canBeSet = (name: string) =>
    !isFeatureGateName(name) ||
    !(defaults.specOf(name).isLocked || defaults.specOf(name).stage === "PreAlpha");
  const named = flags
    .flatMap((flag) => (flag.startsWith(GATES_FLAG) ? flag.slice(GATES_FLAG.length).split(",") : []))
    .filter((pair) => canBeSet(pair.split("=")[0]!));
  const [kubernetesVersion, emulatedVersion] = [version.release, version.emulated].map(versionText);
  const served = await readServedApi({ kubernetesVersion, emulatedVersion, featureGates: named }, () => {});
  // These include the gates that depend on a disabled one.
  const disabled = Object.entries(served.featureGates?.overrides ?? {}).filter(([, isOn]) => !isOn);
  const gates = [...named, ...disabled.map(([name]) => `${name}=false`)];
  return {
    ...profile,
    flags: [
      ...flags.filter((flag) => !flag.startsWith(GATES_FLAG)),
      ...(gates.length > 0 ? [GATES_FLAG + gates.join()] : []),
      ...(version.emulated === 36 && named.includes("GenericWorkload=true") ? [WORKLOADS_OF_1_36] : []),
      ...(version.emulated === version.release ? [] : [`--emulated-version=${emulatedVersion}`]),
    ],
  };
}
