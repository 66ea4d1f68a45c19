/** A kubelet's requests on behalf of its pods: service account tokens and certificates. */
import { messageOf } from "@quorate/base";
import { aggregateText } from "@quorate/config";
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
import type { AdmissionRequest } from "../../admission.ts";
import { deny } from "../../rejection.ts";
import { isMirrorPod } from "../pods/mirror-pod.ts";
import type { NodeCheckDependencies } from "./node-check.ts";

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

/** All that the checks read of a pod. */
const POD_FIELDS = {
  metadata: { name: true, namespace: true, uid: true, annotations: true },
  spec: { nodeName: true, serviceAccountName: true, volumes: true },
} as const;

/** The spec of an object that a volume leads to; undefined if it is missing. */
type FindSpec = (
  group: string,
  singular: string,
  namespace: string,
  name: string,
) => Promise<JsonObject | undefined>;

/** A token must be bound to a pod on the node, for an audience that the pod requests. */
export async function admitToken(
  node: string,
  request: AdmissionRequest,
  dependencies: NodeCheckDependencies,
): Promise<void> {
  const { object, operation, namespace } = request;
  if (operation !== "CREATE" || object === undefined) return;
  const reference = objectIn(object.spec, "boundObjectRef");
  const name = stringIn(reference, "name");
  if (stringIn(reference, "apiVersion") !== "v1" || stringIn(reference, "kind") !== "Pod" || name === "") {
    throw deny(request, "node requested token not bound to a pod");
  }
  const uid = stringIn(reference, "uid");
  if (uid === "") throw deny(request, "node requested token with a pod binding without a uid");
  const pod = await podNamed(dependencies, namespace, name);
  if (pod.metadata.uid !== uid) {
    const what = `the UID in the bound object reference (${uid}) does not match the UID in record`;
    throw deny(request, `${what}. The object might have been deleted and then recreated`);
  }
  if (stringIn(pod.spec, "nodeName") !== node) {
    throw deny(request, "node requested token bound to a pod scheduled on a different node");
  }
  if (dependencies.gates.isEnabled("ServiceAccountNodeAudienceRestriction")) {
    await requireAudience(request, pod, dependencies);
  }
}

async function requireAudience(
  request: AdmissionRequest,
  pod: KubernetesObject,
  dependencies: NodeCheckDependencies,
): Promise<void> {
  const audiences = stringsIn(request.object?.spec, "audiences");
  if (audiences.length > 1) throw deny(request, "node may only request 0 or 1 audiences");
  const audience = audiences[0] ?? "";
  const missing: string[] = [];
  const findSpec: FindSpec = async (group, singular, namespace, name) => {
    const found =
      name === "" ? undefined : await dependencies.objects.find(group, `${singular}s`, namespace, name);
    if (found === undefined) missing.push(notFound({ group, resource: singular }, name).message);
    return found && objectIn(found.decodeSparsely(), "spec");
  };
  if (await requestsAudience(pod, audience, findSpec)) return;
  // Compat: no role is asked while it is unknown what a volume requests.
  if (missing.length > 0)
    throw deny(request, `error validating audience "${audience}": ${aggregateText(missing)}`);
  const verb = "request-serviceaccounts-token-audience";
  const { user, name } = request;
  if (await isGranted(request, dependencies, { verb, resource: audience, name })) return;
  throw deny(request, `${user.name} is not authorized to request tokens for audience "${audience}"`);
}

/** Whether a role allows an audience that the pod does not request; `name` is the service account's. */
async function isGranted(
  { user, namespace, resource: { group, version } }: AdmissionRequest,
  { authorizer }: NodeCheckDependencies,
  what: { readonly verb: string; readonly resource: string; readonly name: string },
): Promise<boolean> {
  const attributes = { isResource: true, group, version, subresource: "", namespace, path: "", ...what };
  return (await authorizer.authorize(user, attributes)).decision === "allow";
}

/** By a projected token, or by the driver of a CSI volume. */
async function requestsAudience(
  pod: KubernetesObject,
  audience: string,
  findSpec: FindSpec,
): Promise<boolean> {
  for (const volume of objectsIn(pod.spec, "volumes")) {
    const tokens = objectsIn(objectIn(volume, "projected"), "sources").filter((source) =>
      hasField(source, "serviceAccountToken"),
    );
    if (tokens.some((source) => stringIn(objectIn(source, "serviceAccountToken"), "audience") === audience))
      return true;
    const driver = await driverOf(pod, volume, findSpec);
    if (driver === "") continue;
    const requested = objectsIn(await findSpec("storage.k8s.io", "csidriver", "", driver), "tokenRequests");
    if (requested.some((token) => stringIn(token, "audience") === audience)) return true;
  }
  return false;
}

async function driverOf(pod: KubernetesObject, volume: JsonObject, findSpec: FindSpec): Promise<string> {
  const claim = hasField(volume, "ephemeral")
    ? `${pod.metadata.name}-${stringIn(volume, "name")}`
    : stringIn(objectIn(volume, "persistentVolumeClaim"), "claimName");
  if (claim === "") return driverOfSource(volume);
  const bound = await findSpec("", "persistentvolumeclaim", pod.metadata.namespace ?? "", claim);
  if (bound === undefined) return "";
  return driverOfSource(await findSpec("", "persistentvolume", "", stringIn(bound, "volumeName")));
}

function driverOfSource(source: JsonObject | undefined): string {
  const migrated = MIGRATED_DRIVERS.find(([field]) => hasField(source, field));
  return migrated?.[1] ?? stringIn(objectIn(source, "csi"), "driver");
}

/** A certificate is for a pod that runs on the node, under its service account. */
export async function admitPodCertificate(
  node: string,
  request: AdmissionRequest,
  dependencies: NodeCheckDependencies,
): Promise<void> {
  const { object, namespace, operation } = request;
  if (operation !== "CREATE" || object === undefined)
    throw deny(request, `unexpected operation ${operation}`);
  const { spec } = object;
  const named = stringIn(spec, "nodeName");
  if (named !== node) {
    throw deny(
      request,
      `PodCertificateRequest.Spec.NodeName="${named}", which is not the requesting node "${node}"`,
    );
  }
  const pod = await podNamed(dependencies, namespace, stringIn(spec, "podName"));
  const who = `pod "${namespace}/${pod.metadata.name}"`;
  if (pod.metadata.uid !== stringIn(spec, "podUID"))
    throw deny(request, `${who} has another UID than the request says`);
  if (stringIn(pod.spec, "nodeName") !== node) throw deny(request, `${who} is not running on node "${node}"`);
  if (isMirrorPod(pod)) throw deny(request, `${who} is a mirror pod`);
  const account = stringIn(spec, "serviceAccountName");
  if (stringIn(pod.spec, "serviceAccountName") !== account) {
    throw deny(request, `${who} runs under another service account than the request says`);
  }
  for (const [field, resource, place, name] of [
    ["nodeUID", "nodes", "", node],
    ["serviceAccountUID", "serviceaccounts", namespace, account],
  ] as const) {
    const found = await dependencies.objects.find("", resource, place, name);
    if (found?.metadataValue("uid") === stringIn(spec, field)) continue;
    throw deny(request, `spec.${field} is not the UID of ${resource} "${name}"`);
  }
  const signer = stringIn(spec, "signerName");
  const isRequested = objectsIn(pod.spec, "volumes").some((volume) =>
    objectsIn(objectIn(volume, "projected"), "sources").some(
      (source) => stringIn(objectIn(source, "podCertificate"), "signerName") === signer,
    ),
  );
  if (isRequested) return;
  const verb = "request-serviceaccounts-podcertificate-signer";
  if (await isGranted(request, dependencies, { verb, resource: signer.replaceAll("/", ":"), name: account }))
    return;
  throw deny(request, `${who} has no podCertificate volume for signer "${signer}"`);
}

/** A kubelet may create CSRs only for its own name. */
export function admitCertificateRequest(
  node: string,
  request: AdmissionRequest,
  { gates }: NodeCheckDependencies,
): void {
  if (gates.isEnabled("AllowInsecureKubeletCertificateSigningRequests")) return;
  const { object, operation } = request;
  if (operation !== "CREATE" || !KUBELET_SIGNERS.has(stringIn(object?.spec, "signerName"))) return;
  let commonName: string;
  try {
    const pem = Buffer.from(stringIn(object?.spec, "request"), "base64");
    commonName = parsePemCertificateRequest(pem).subject.commonName;
  } catch (error) {
    throw deny(request, `unable to parse csr: ${messageOf(error)}`);
  }
  if (commonName === `system:node:${node}`) return;
  throw deny(request, `can only create a node CSR with CN=system:node:${node}`);
}

async function podNamed(
  { objects }: NodeCheckDependencies,
  namespace: string,
  name: string,
): Promise<KubernetesObject> {
  const pod = await objects.find("", "pods", namespace, name);
  if (pod === undefined) throw notFound({ group: "", resource: "pod" }, name);
  return pod.decodeSparsely(POD_FIELDS);
}
