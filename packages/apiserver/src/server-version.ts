/**
 * The body of `/version`. The Kubernetes version is that of the kube-apiserver that this API matches; the
 * build metadata names Quorate, in the form that kubectl and helm parse (`v1.37.2+quorate.0.1.0`).
 */
import { arch, platform } from "node:process";
import { lookupTable } from "@quorate/base";
import { type EffectiveVersion, gitVersionOf, KUBERNETES } from "@quorate/base/kubernetes-version";
import packageFile from "../package.json" with { type: "json" };

const ARCHITECTURES: Readonly<Record<string, string>> = lookupTable({ x64: "amd64", ia32: "386" });
const PLATFORMS: Readonly<Record<string, string>> = lookupTable({ win32: "windows" });

/** version.Info of kube-apiserver. */
export interface ServerVersion {
  readonly major: string;
  readonly minor: string;
  readonly emulationMajor: string;
  readonly emulationMinor: string;
  readonly minCompatibilityMajor: string;
  readonly minCompatibilityMinor: string;
  readonly gitVersion: string;
  readonly gitCommit: string;
  readonly gitTreeState: string;
  readonly buildDate: string;
  readonly goVersion: string;
  readonly compiler: string;
  readonly platform: string;
}

/** The version of this package and of the runtime. */
export function serverVersion({ release, emulated, minCompatibility }: EffectiveVersion): ServerVersion {
  const major = String(KUBERNETES.major);
  return {
    major,
    minor: String(release),
    emulationMajor: major,
    emulationMinor: String(emulated),
    minCompatibilityMajor: major,
    minCompatibilityMinor: String(minCompatibility),
    gitVersion: `${gitVersionOf(release)}+quorate.${packageFile.version}`,
    gitCommit: "",
    gitTreeState: "clean",
    buildDate: "1970-01-01T00:00:00Z",
    goVersion: `node${process.version.slice(1)}`,
    compiler: "node",
    platform: `${PLATFORMS[platform] ?? platform}/${ARCHITECTURES[arch] ?? arch}`,
  };
}
