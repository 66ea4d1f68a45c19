/** The annotations of pods that the API server interprets. */
import { type ObjectMeta, ownField } from "@quorate/object";
import type { AppArmorProfile, PodTemplateSpec } from "@quorate/schema/api/core/v1";

export const MIRROR = "kubernetes.io/config.mirror";
export const POD_SECCOMP = "seccomp.security.alpha.kubernetes.io/pod";
/** Followed by the name of a container, as is `APPARMOR_PREFIX`. */
export const SECCOMP_PREFIX = "container.seccomp.security.alpha.kubernetes.io/";
export const APPARMOR_PREFIX = "container.apparmor.security.beta.kubernetes.io/";
/** Begins the value of a seccomp or AppArmor annotation that names a profile on the node. */
export const LOCALHOST = "localhost/";

const INIT_CONTAINERS = ["alpha", "beta"].flatMap((stage) => [
  `pod.${stage}.kubernetes.io/init-containers`,
  `pod.${stage}.kubernetes.io/init-container-statuses`,
]);

/** Whether the pod is a kubelet's mirror of a static pod. */
export function isMirror({ metadata }: PodTemplateSpec): boolean {
  return ownField(metadata.annotations, MIRROR) !== undefined;
}

/** The `appArmorProfile` that an annotation stands for, if any. */
export function appArmorProfileOf(annotation: string): AppArmorProfile | undefined {
  if (annotation === "unconfined") return { type: "Unconfined" };
  if (annotation === "runtime/default") return { type: "RuntimeDefault" };
  const localhostProfile = annotation.startsWith(LOCALHOST) ? annotation.slice(LOCALHOST.length) : "";
  return localhostProfile === "" ? undefined : { type: "Localhost", localhostProfile };
}

/** The warning about an AppArmor annotation; `field` is the path of the annotations. */
export function appArmorWarning(field: string, key: string): string {
  return `${field}[${key}]: deprecated since v1.30; use the "appArmorProfile" field instead`;
}

/** Safety: old kubelets would run init containers from these annotations, which no admission checks. */
export function dropInitContainerAnnotations(metadata: ObjectMeta): void {
  const { annotations } = metadata;
  if (annotations === undefined || !INIT_CONTAINERS.some((key) => key in annotations)) return;
  const kept = Object.entries(annotations).filter(([key]) => !INIT_CONTAINERS.includes(key));
  if (kept.length > 0) metadata.annotations = Object.fromEntries(kept);
  else delete metadata.annotations;
}
