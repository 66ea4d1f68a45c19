/** Warnings of a pod's volumes: removed types, and files whose paths overlap. */
import { goQuote } from "@quorate/object";
import type { Volume, VolumeProjection } from "@quorate/schema/api/core/v1";
import { byteFraction, PAIR_WARNINGS_MAX } from "./container-warnings.ts";

/** Messages for removed volume types, in pods and PersistentVolumes, by kube-apiserver's name for them. */
export const OLD_VOLUMES = {
  photonPersistentDisk: "deprecated in v1.11, non-functional in v1.16+",
  gitRepo: "deprecated in v1.11, and disabled by default in v1.33+",
  scaleIO: "deprecated in v1.16, non-functional in v1.22+",
  flocker: "deprecated in v1.22, non-functional in v1.25+",
  storageOS: "deprecated in v1.22, non-functional in v1.25+",
  quobyte: "deprecated in v1.22, non-functional in v1.25+",
  glusterfs: "deprecated in v1.25, non-functional in v1.26+",
  cephfs: "deprecated in v1.28, non-functional in v1.31+",
  rbd: "deprecated in v1.28, non-functional in v1.31+",
} as const;
const OLD_TYPES = Object.keys(OLD_VOLUMES) as (keyof typeof OLD_VOLUMES)[];

/** A file of a volume. One without a path stands for a projection that has no source. */
interface File {
  readonly path?: string;
  /** In a projected volume: the type of its source, and that object's name. */
  readonly type?: string;
  readonly name?: string;
}

/** Adds the warnings of the volumes at `field` to `found`. */
export function addVolumeWarnings(volumes: readonly Volume[], field: string, found: string[]): void {
  volumes.forEach((volume, index) => {
    for (const type of OLD_TYPES) {
      if (volume[type === "storageOS" ? "storageos" : type])
        found.push(`${field}[${index}].${type}: ${OLD_VOLUMES[type]}`);
    }
    const resources = volume.ephemeral?.volumeClaimTemplate?.spec.resources;
    if (resources === undefined) return;
    const at = `${field}[${index}].ephemeral.volumeClaimTemplate.spec.resources`;
    for (const half of ["requests", "limits"] as const)
      found.push(...byteFraction(resources[half], "storage", `${at}.${half}`));
  });
  for (const { name, configMap, secret, downwardAPI, projected } of volumes) {
    if (configMap?.items)
      addOverlaps(name, { type: "ConfigMap", name: configMap.name ?? "" }, configMap.items, found);
    if (secret?.items)
      addOverlaps(name, { type: "Secret", name: secret.secretName ?? "" }, secret.items, found);
    if (downwardAPI?.items) addOverlaps(name, { type: "DownwardAPI" }, downwardAPI.items, found);
    if (projected?.sources)
      addOverlaps(name, { type: "Projected" }, projected.sources.flatMap(filesOf), found);
  }
}

function filesOf(source: VolumeProjection): File[] {
  const {
    configMap,
    secret,
    downwardAPI,
    serviceAccountToken,
    clusterTrustBundle: bundle,
    podCertificate,
  } = source;
  const object = configMap ?? secret;
  if (object) {
    const type = configMap ? "ConfigMap" : "Secret";
    return object.items?.map(({ path }) => ({ path, type, name: object.name ?? "" })) ?? [];
  }
  if (downwardAPI) return downwardAPI.items?.map(({ path }) => ({ path, type: "DownwardAPI" })) ?? [];
  if (serviceAccountToken) return [{ path: serviceAccountToken.path, type: "ServiceAccountToken" }];
  if (bundle)
    return [{ path: bundle.path, type: "ClusterTrustBundle", name: bundle.name ?? bundle.signerName ?? "" }];
  if (!podCertificate) return [{}];
  return [
    { path: podCertificate.certificateChainPath ?? "", type: "PodCertificate chain" },
    { path: podCertificate.keyPath ?? "", type: "PodCertificate key" },
    { path: podCertificate.credentialBundlePath ?? "", type: "PodCertificate credential bundle" },
  ];
}

function sourceText({ type, name }: File): string {
  return name === undefined ? `${type}` : `${type} ${goQuote(name)}`;
}

/** The path with exactly one slash at its end, so that a prefix is a directory. */
function asDirectory(path: string): string {
  let end = path.length;
  while (path[end - 1] === "/") end--;
  return `${path.slice(0, end)}/`;
}

/** Warns of each file that is, or lies in or around, an earlier one. */
function addOverlaps(volume: string, source: File, files: readonly File[], found: string[]): void {
  const keys = files.map(({ path = "" }) => asDirectory(path));
  const pairs: [later: number, earlier: number][] = [];
  // In sorted order a directory is followed by what is inside it, so a stack holds those around a file.
  const around: number[] = [];
  for (const index of [...keys.keys()].sort((a, b) =>
    keys[a]! < keys[b]! ? -1 : Number(keys[a] !== keys[b]),
  )) {
    if (pairs.length >= PAIR_WARNINGS_MAX) break;
    if (files[index]!.path === undefined) pairs.push([index, index]);
    if (keys[index] === "/") continue;
    while (around.length > 0 && !keys[index]!.startsWith(keys[around.at(-1)!]!)) around.pop();
    for (const other of around) pairs.push([Math.max(index, other), Math.min(index, other)]);
    around.push(index);
  }
  const shown = (index: number) =>
    goQuote(keys[index]!.slice(0, -1)) + (files[index]!.type ? ` (${sourceText(files[index]!)})` : "");
  for (const [later, earlier] of pairs.sort((a, b) => a[0] - b[0] || a[1] - b[1])) {
    if (found.length >= PAIR_WARNINGS_MAX) return;
    const what =
      later === earlier
        ? " has no sources provided"
        : `: overlapping paths: ${shown(later)} with ${shown(earlier)}`;
    found.push(`volume ${goQuote(volume)} (${sourceText(source)})${what}`);
  }
}
