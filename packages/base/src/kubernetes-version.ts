/** The Kubernetes releases that can be served, and the versions that one server is started with. */
import { RELEASES } from "./generated/releases.ts";

/** The default release. The tables of the others are stored as differences from its tables. */
export const KUBERNETES = { major: 1, minor: 37 } as const;

/** The minor versions of the releases that can be served, oldest first. */
export const RELEASE_MINORS: readonly number[] = Object.keys(RELEASES).map(Number);

/** kube-apiserver emulates, and stays compatible with, at most this many earlier releases. */
export const EMULATED_RELEASES_MAX = 3;

/** The versions of one server, fixed at its start, as minor versions of Kubernetes 1. Plain data. */
export interface EffectiveVersion {
  /** The kube-apiserver that the server is (upstream's binary version): its types, rules and `gitVersion`. */
  readonly release: number;
  /** The release whose feature gates and resources it serves; at most `release`. */
  readonly emulated: number;
  /** The oldest release that must be able to use what it stores; at most `emulated`. */
  readonly minCompatibility: number;
}

/** Fills in kube-apiserver's defaults; checks nothing. */
export function effectiveVersion(
  release: number,
  emulated = release,
  minCompatibility = Math.max(emulated - 1, release - EMULATED_RELEASES_MAX),
): EffectiveVersion {
  return { release, emulated, minCompatibility };
}

/** The versions of a server that was given none. */
export const DEFAULT_VERSION = effectiveVersion(KUBERNETES.minor);

/** `1.37` for 37, as in flags and OpenAPI documents. */
export function versionText(minor: number): string {
  return `${KUBERNETES.major}.${minor}`;
}

/** `v1.37.2` for 37, as in `/version` and a node's kubeletVersion. */
export function gitVersionOf(release: number = KUBERNETES.minor): string {
  return RELEASES[release]!;
}

/** Whether the tables of a release come from a release candidate, so that they may still change. */
export function isPreview(release: number): boolean {
  return gitVersionOf(release).includes("-");
}

/** `major.minor` of the default release. */
export const KUBERNETES_VERSION = versionText(KUBERNETES.minor);
/** `vmajor.minor.patch` of the default release. */
export const KUBERNETES_RELEASE = gitVersionOf(KUBERNETES.minor);
