/** What a kubelet asks for on behalf of its pods: tokens of their accounts, and certificates. */
import { messageOf } from "@quorate/base";
import {
  hasField,
  type JsonObject,
  type KubernetesObject,
  notFound,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { parsePemCertificateRequest } from "@quorate/pki";
import type { ObjectLookup } from "@quorate/registry";
import type { AdmissionRequest } from "../../admission.ts";
import { refuse } from "../../refusal.ts";
import { isMirrorPod } from "../pods/mirror-pod.ts";
import type { NodeGround } from "./node-restriction.ts";

const KUBELET_SIGNERS: ReadonlySet<string> = new Set([
  "kubernetes.io/kubelet-serving",
  "kubernetes.io/kube-apiserver-client-kubelet",
]);
/** The CSI drivers that serve in-tree volumes, by the field of the volume (csi-translation-lib). */
const MIGRATED_DRIVERS = Object.entries({
  awsElasticBlockStore: "ebs.csi.aws.com",
  azureDisk: "disk.csi.azure.com",
  azureFile: "file.csi.azure.com",
  cinder: "cinder.csi.openstack.org",
  gcePersistentDisk: "pd.csi.storage.gke.io",
  portworxVolume: "pxd.portworx.com",
  vsphereVolume: "csi.vsphere.vmware.com",
});

/** A token must be bound to a pod on the node, for an audience that the pod asks for. */
export async function admitToken(node: string, request: AdmissionRequest, ground: NodeGround): Promise<void> {
  const { object, operation, namespace } = request;
  if (operation !== "CREATE" || object === undefined) return;
  const reference = objectIn(object.spec, "boundObjectRef");
  const name = stringIn(reference, "name");
  if (stringIn(reference, "apiVersion") !== "v1" || stringIn(reference, "kind") !== "Pod" || name === "") {
    throw refuse(request, "node requested token not bound to a pod");
  }
  const uid = stringIn(reference, "uid");
  if (uid === "") throw refuse(request, "node requested token with a pod binding without a uid");
  const pod = await podNamed(ground, namespace, name);
  if (pod.metadata.uid !== uid) {
    const what = `the UID in the bound object reference (${uid}) does not match the UID in record`;
    throw refuse(request, `${what}. The object might have been deleted and then recreated`);
  }
  if (stringIn(pod.spec, "nodeName") !== node) {
    throw refuse(request, "node requested token bound to a pod scheduled on a different node");
  }
  await requireAudience(request, pod, ground);
}

async function requireAudience(
  request: AdmissionRequest,
  pod: KubernetesObject,
  ground: NodeGround,
): Promise<void> {
  const audiences = stringsIn(request.object?.spec, "audiences");
  if (audiences.length > 1) throw refuse(request, "node may only request 0 or 1 audiences");
  const audience = audiences[0] ?? "";
  if (await asksForAudience(pod, audience, ground.objects)) return;
  const verb = "request-serviceaccounts-token-audience";
  const { user, name } = request;
  if (await isGranted(request, ground, { verb, resource: audience, name })) return;
  throw refuse(request, `${user.name} is not authorized to request tokens for audience "${audience}"`);
}

/** Whether a role lets the node ask for what the pod does not; `name` is that of the account. */
async function isGranted(
  { user, namespace, resource: { group, version } }: AdmissionRequest,
  { authorizer }: NodeGround,
  what: { readonly verb: string; readonly resource: string; readonly name: string },
): Promise<boolean> {
  const attributes = { isResource: true, group, version, subresource: "", namespace, path: "", ...what };
  return (await authorizer.authorize(user, attributes)).decision === "allow";
}

/** By a projected token, or by the driver of a CSI volume. */
async function asksForAudience(
  pod: KubernetesObject,
  audience: string,
  objects: ObjectLookup,
): Promise<boolean> {
  for (const volume of objectsIn(pod.spec, "volumes")) {
    const tokens = objectsIn(objectIn(volume, "projected"), "sources").filter((source) =>
      hasField(source, "serviceAccountToken"),
    );
    if (tokens.some((source) => stringIn(objectIn(source, "serviceAccountToken"), "audience") === audience))
      return true;
    const driver = await driverOf(pod, volume, objects);
    if (driver === "") continue;
    const asked = objectsIn(
      (await objects.find("storage.k8s.io", "csidrivers", "", driver))?.decode().spec,
      "tokenRequests",
    );
    if (asked.some((token) => stringIn(token, "audience") === audience)) return true;
  }
  return false;
}

async function driverOf(pod: KubernetesObject, volume: JsonObject, objects: ObjectLookup): Promise<string> {
  const claim = hasField(volume, "ephemeral")
    ? `${pod.metadata.name}-${stringIn(volume, "name")}`
    : stringIn(objectIn(volume, "persistentVolumeClaim"), "claimName");
  if (claim === "") return driverOfSource(volume);
  const bound = await objects.find("", "persistentvolumeclaims", pod.metadata.namespace ?? "", claim);
  const name = stringIn(bound?.decode().spec, "volumeName");
  if (name === "") return "";
  const found = await objects.find("", "persistentvolumes", "", name);
  return driverOfSource(found?.decode().spec);
}

function driverOfSource(source: JsonObject | undefined): string {
  const migrated = MIGRATED_DRIVERS.find(([field]) => hasField(source, field));
  return migrated?.[1] ?? stringIn(objectIn(source, "csi"), "driver");
}

/** A certificate is for a pod that runs on the node, under its account. */
export async function admitPodCertificate(
  node: string,
  request: AdmissionRequest,
  ground: NodeGround,
): Promise<void> {
  const { object, namespace, operation } = request;
  if (operation !== "CREATE" || object === undefined)
    throw refuse(request, `unexpected operation ${operation}`);
  const { spec } = object;
  const named = stringIn(spec, "nodeName");
  if (named !== node) {
    throw refuse(
      request,
      `PodCertificateRequest.Spec.NodeName="${named}", which is not the requesting node "${node}"`,
    );
  }
  const pod = await podNamed(ground, namespace, stringIn(spec, "podName"));
  const who = `pod "${namespace}/${pod.metadata.name}"`;
  if (pod.metadata.uid !== stringIn(spec, "podUID"))
    throw refuse(request, `${who} has another UID than the request says`);
  if (stringIn(pod.spec, "nodeName") !== node)
    throw refuse(request, `${who} is not running on node "${node}"`);
  if (isMirrorPod(pod)) throw refuse(request, `${who} is a mirror pod`);
  const account = stringIn(spec, "serviceAccountName");
  if (stringIn(pod.spec, "serviceAccountName") !== account) {
    throw refuse(request, `${who} runs under another service account than the request says`);
  }
  for (const [field, resource, place, name] of [
    ["nodeUID", "nodes", "", node],
    ["serviceAccountUID", "serviceaccounts", namespace, account],
  ] as const) {
    const found = await ground.objects.find("", resource, place, name);
    if (found?.decode().metadata.uid === stringIn(spec, field)) continue;
    throw refuse(request, `spec.${field} is not the UID of ${resource} "${name}"`);
  }
  const signer = stringIn(spec, "signerName");
  const isAsked = objectsIn(pod.spec, "volumes").some((volume) =>
    objectsIn(objectIn(volume, "projected"), "sources").some(
      (source) => stringIn(objectIn(source, "podCertificate"), "signerName") === signer,
    ),
  );
  if (isAsked) return;
  const verb = "request-serviceaccounts-podcertificate-signer";
  if (await isGranted(request, ground, { verb, resource: signer.replaceAll("/", ":"), name: account }))
    return;
  throw refuse(request, `${who} has no podCertificate volume for signer "${signer}"`);
}

/** A kubelet asks for certificates in its own name. */
export function admitCertificateRequest(node: string, request: AdmissionRequest): void {
  const { object, operation } = request;
  if (operation !== "CREATE" || !KUBELET_SIGNERS.has(stringIn(object?.spec, "signerName"))) return;
  let commonName: string;
  try {
    const pem = Buffer.from(stringIn(object?.spec, "request"), "base64");
    commonName = parsePemCertificateRequest(pem).subject.commonName;
  } catch (error) {
    throw refuse(request, `unable to parse csr: ${messageOf(error)}`);
  }
  if (commonName === `system:node:${node}`) return;
  throw refuse(request, `can only create a node CSR with CN=system:node:${node}`);
}

async function podNamed({ objects }: NodeGround, namespace: string, name: string): Promise<KubernetesObject> {
  const pod = await objects.find("", "pods", namespace, name);
  if (pod === undefined) throw notFound({ group: "", resource: "pods" }, name);
  return pod.decode();
}
