/** A kubelet's writes to pods: mirror pods of its static pods, the status of its pods, their eviction. */

import { referencesOfPod } from "@quorate/auth";
import { lookupTable } from "@quorate/base";
import {
  hasField,
  isTrueIn,
  type JsonObject,
  jsonEqual,
  type KubernetesObject,
  notFound,
  objectsIn,
  stringIn,
} from "@quorate/object";
import type { AdmissionRequest } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { isMirrorPod } from "../pods/mirror-pod.ts";
import type { NodeCheckDependencies } from "./node-check.ts";

/** Volume types that refer to an API object, with kube-apiserver's description. */
const API_VOLUMES: Readonly<Record<string, string>> = lookupTable({
  configMap: "configmaps (via configmap volumes)",
  secret: "secrets (via secret volumes)",
  csi: "csidrivers (via CSI volumes)",
  glusterfs: "endpoints (via glusterFS volumes)",
  persistentVolumeClaim: "persistentvolumeclaims",
  ephemeral: "persistentvolumeclaims (via ephemeral volumes)",
  azureFile: "secrets (via azureFile volumes)",
});
const API_PROJECTIONS: Readonly<Record<string, string>> = lookupTable({
  configMap: "configmaps (via projected volumes)",
  secret: "secrets (via projected volumes)",
  serviceAccountToken: "serviceaccounts (via projected volumes)",
  clusterTrustBundle: "clustertrustbundles",
  podCertificate: "podcertificates",
});
/** Parts of a pod's status that the scheduler and controllers write. */
const CLAIM_STATUSES = [
  ["resourceClaimStatuses", "resource claim statues"],
  ["extendedResourceClaimStatus", "extended resource claim status"],
  ["nodeAllocatableResourceClaimStatuses", "node allocatable resource claim statuses"],
] as const;

/** A node may create only its own mirror pods, and delete only pods bound to it. */
export async function admitPod(
  node: string,
  request: AdmissionRequest,
  dependencies: NodeCheckDependencies,
): Promise<void> {
  const { operation, object } = request;
  if (operation === "CREATE") return admitMirror(node, request, object!, dependencies);
  if (operation === "DELETE") {
    if (await isOnNode(node, request, dependencies)) return;
    throw deny(request, `node "${node}" can only delete pods with spec.nodeName set to itself`);
  }
  const what = `unexpected operation "${operation}"`;
  throw deny(request, `${what}, node "${node}" can only create and delete mirror pods`);
}

/** Only for pods on the node, and without changes to labels or claim statuses. */
export function admitPodStatus(node: string, request: AdmissionRequest): void {
  const { object: next, oldObject: current } = request;
  if (next === undefined || current === undefined) {
    throw deny(request, `unexpected operation "${request.operation}"`);
  }
  if (stringIn(current.spec, "nodeName") !== node) {
    const what = "pod status for pods with spec.nodeName set to itself";
    throw deny(request, `node "${node}" can only update ${what}`);
  }
  if (!jsonEqual(next.metadata.labels ?? {}, current.metadata.labels ?? {})) {
    throw deny(request, `node "${node}" cannot update labels through pod status`);
  }
  for (const [field, what] of CLAIM_STATUSES) {
    if (jsonEqual(statusPart(next, field), statusPart(current, field))) continue;
    throw deny(request, `node "${node}" cannot update ${what}`);
  }
}

/** Only for pods on the node. */
export async function admitEviction(
  node: string,
  request: AdmissionRequest,
  dependencies: NodeCheckDependencies,
): Promise<void> {
  if (await isOnNode(node, request, dependencies)) return;
  throw deny(request, `node ${node} can only evict pods with spec.nodeName set to itself`);
}

async function admitMirror(
  node: string,
  request: AdmissionRequest,
  pod: KubernetesObject,
  { objects }: NodeCheckDependencies,
): Promise<void> {
  if (!isMirrorPod(pod)) {
    const why = 'pod does not have "kubernetes.io/config.mirror" annotation';
    throw deny(request, `${why}, node "${node}" can only create mirror pods`);
  }
  const onlyWith = (what: string) => deny(request, `node "${node}" can only create pods with ${what}`);
  if (stringIn(pod.spec, "nodeName") !== node) throw onlyWith("spec.nodeName set to itself");
  const owners = objectsIn(pod.metadata, "ownerReferences");
  if (owners.length > 1) throw onlyWith("a single owner reference set to itself");
  const [owner] = owners;
  if (owner === undefined || !isNode(owner, node)) throw onlyWith("an owner reference set to itself");
  if (!isTrueIn(owner, "controller")) throw onlyWith("a controller owner reference set to itself");
  if (isTrueIn(owner, "blockOwnerDeletion")) {
    throw deny(request, `node "${node}" must not set blockOwnerDeletion on an owner reference`);
  }
  const ownUid = (await objects.find("", "nodes", "", node))?.metadataValue("uid");
  if (ownUid === undefined) throw notFound({ group: "", resource: "node" }, node);
  const uid = stringIn(owner, "uid");
  if (uid !== ownUid) {
    throw deny(request, `node ${node} UID mismatch: expected ${uid} got ${ownUid}`);
  }
  const reference = apiReferenceOf(pod, request);
  if (reference === undefined) return;
  throw deny(request, `node "${node}" can not create pods that reference ${reference}`);
}

function isNode(owner: JsonObject, node: string): boolean {
  return (
    stringIn(owner, "apiVersion") === "v1" &&
    stringIn(owner, "kind") === "Node" &&
    stringIn(owner, "name") === node
  );
}

/** What the pod would make the node read, in kube-apiserver's words; a 403 if that is unknown. */
function apiReferenceOf(pod: KubernetesObject, request: AdmissionRequest): string | undefined {
  const references = referencesOfPod(pod);
  for (const resource of ["serviceaccounts", "secrets", "configmaps"]) {
    if (references.some((reference) => reference.startsWith(`${resource}/`))) return resource;
  }
  if (objectsIn(pod.spec, "resourceClaims").length > 0) return "resourceclaims";
  for (const volume of objectsIn(pod.spec, "volumes")) {
    const type = Object.keys(API_VOLUMES).find((name) => hasField(volume, name));
    if (type !== undefined) return API_VOLUMES[type];
    for (const source of objectsIn(volume["projected"], "sources")) {
      const projection = Object.keys(API_PROJECTIONS).find((name) => hasField(source, name));
      if (projection !== undefined) return API_PROJECTIONS[projection];
      if (hasField(source, "downwardAPI")) continue;
      const why = `unknown source for projected volume "${stringIn(volume, "name")}"`;
      throw deny(request, `error checking mirror pod for API references: ${why}`);
    }
  }
  return undefined;
}

function statusPart(pod: KubernetesObject, field: string): unknown {
  return pod.status?.[field] ?? null;
}

async function isOnNode(
  node: string,
  { namespace, name, object }: AdmissionRequest,
  { objects }: NodeCheckDependencies,
): Promise<boolean> {
  const podName = name || (object?.metadata.name ?? "");
  const pod = await objects.find("", "pods", namespace, podName);
  if (pod === undefined) throw notFound({ group: "", resource: "pod" }, podName);
  return pod.valueAt("spec.nodeName") === node;
}
