/**
 * The devices of a ResourceClaim also count as the extended resources that their classes provide (KEP-5004),
 * so that a quota on `requests.example.com/gpu` holds whichever way they are requested.
 */

import type { Resources } from "@quorate/kinds";
import { type KubernetesObject, type OwnerReference, objectIn, stringIn } from "@quorate/object";
import type { ObjectLookup } from "@quorate/registry";
import type { AdmissionRequest } from "../../admission.ts";
import { DEVICES_SUFFIX, usageOf } from "./quota-usage.ts";

const GROUP = "resource.k8s.io";

type ClaimRequest = Pick<AdmissionRequest, "object" | "namespace">;

/** Adds them to the `usage` of a claim, less what its pod was charged for. */
export async function addExtendedResources(
  usage: Resources,
  request: ClaimRequest,
  objects: ObjectLookup,
): Promise<void> {
  const pod = await chargedPod(request, objects);
  const charged = pod && usageOf(pod, { group: "", resource: "pods" });
  const extended: Resources = new Map();
  for (const [key, count] of usage) {
    if (!key.endsWith(DEVICES_SUFFIX)) continue;
    const className = key.slice(0, -DEVICES_SUFFIX.length);
    extended.set(`requests.deviceclass.resource.kubernetes.io/${className}`, count);
    const found = await objects.find(GROUP, "deviceclasses", "", className);
    const name = stringIn(found?.decode().spec, "extendedResourceName");
    if (name !== "") extended.set(`requests.${name}`, extended.get(`requests.${name}`)?.add(count) ?? count);
  }
  for (const [key, count] of extended) {
    const rest = charged?.get(key)?.negate().add(count) ?? count;
    if (rest.sign > 0) usage.set(key, rest);
  }
}

/** The pod for whose requests the scheduler makes this claim. Safety: a pod pays for one claim alone. */
async function chargedPod(
  { object, namespace }: ClaimRequest,
  objects: ObjectLookup,
): Promise<KubernetesObject | undefined> {
  const owner = owningPod(object!);
  if (owner === undefined) return undefined;
  const pod = (await objects.find("", "pods", namespace, owner.name))?.decodeSparsely();
  if (pod?.metadata.uid !== owner.uid) return undefined;
  const named = stringIn(objectIn(pod.status, "extendedResourceClaimStatus"), "resourceClaimName");
  if (named !== "") return named === object!.metadata.name ? pod : undefined;
  const claims = await objects.listStored(GROUP, "resourceclaims", namespace);
  const hasOther = claims.some(
    (claim) =>
      claim.name !== object!.metadata.name &&
      claim.json.includes(owner.uid) &&
      owningPod(claim.decode())?.uid === owner.uid,
  );
  return hasOther ? undefined : pod;
}

function owningPod({ metadata }: KubernetesObject): OwnerReference | undefined {
  if (metadata.annotations?.["resource.kubernetes.io/extended-resource-claim"] !== "true") return undefined;
  return metadata.ownerReferences?.find(
    ({ controller, apiVersion, kind }) => controller === true && apiVersion === "v1" && kind === "Pod",
  );
}
