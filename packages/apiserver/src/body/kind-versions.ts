/** The versions in which kube-apiserver can decode a built-in kind, served or not. */
import type { GroupVersionKind } from "@quorate/object";
import { parseApiVersion, type SchemaRegistry } from "@quorate/schema";

/** Kinds by removed apiVersion. Those whose fields had other names then, such as Ingress, are left out. */
const REMOVED: ReadonlyMap<string, string> = new Map([
  ["admissionregistration.k8s.io/v1beta1", "MutatingWebhookConfiguration ValidatingWebhookConfiguration"],
  ["apiregistration.k8s.io/v1beta1", "APIService"],
  ["apps/v1beta1", "ControllerRevision Deployment StatefulSet"],
  ["apps/v1beta2", "ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet"],
  ["batch/v1beta1", "CronJob"],
  ["certificates.k8s.io/v1beta1", "CertificateSigningRequest"],
  ["coordination.k8s.io/v1beta1", "Lease"],
  ["events.k8s.io/v1beta1", "Event"],
  ["extensions/v1beta1", "DaemonSet Deployment NetworkPolicy ReplicaSet"],
  ["flowcontrol.apiserver.k8s.io/v1beta3", "FlowSchema PriorityLevelConfiguration"],
  ["networking.k8s.io/v1beta1", "IngressClass"],
  ["node.k8s.io/v1beta1", "RuntimeClass"],
  ["policy/v1beta1", "PodDisruptionBudget"],
  ["rbac.authorization.k8s.io/v1beta1", "ClusterRole ClusterRoleBinding Role RoleBinding"],
  ["scheduling.k8s.io/v1beta1", "PriorityClass"],
  ["storage.k8s.io/v1beta1", "CSIDriver CSINode CSIStorageCapacity StorageClass VolumeAttachment"],
]);

/** Whether `apiVersion` is a version of the kind, or was one. */
export function isVersionOf(
  schema: SchemaRegistry,
  { group, kind }: GroupVersionKind,
  apiVersion: string,
): boolean {
  if (REMOVED.get(apiVersion)?.split(" ").includes(kind)) return true;
  const given = parseApiVersion(apiVersion);
  return given?.group === group && schema.findType({ ...given, kind }) !== undefined;
}
