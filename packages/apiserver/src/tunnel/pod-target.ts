/** Resolves the pod, container and node of a request, with kube-apiserver's error messages. */
import { badRequest, type KubernetesObject, objectsIn, stringIn } from "@quorate/object";
import type { ResourceRequest } from "../resource-request.ts";

const CONTAINER_LISTS = ["initContainers", "containers", "ephemeralContainers"];

/** The pod that the path names. */
export async function podOf(request: ResourceRequest): Promise<KubernetesObject> {
  return (await request.api.stores.store("", "pods").get(request.namespace, request.name)).decodeSparsely();
}

/** `wanted`, or the only one there is. Throws a 400 where the pod has no such container, or several. */
export function containerOf(pod: KubernetesObject, wanted: string): string {
  const { name = "" } = pod.metadata;
  const all = CONTAINER_LISTS.flatMap((list) =>
    objectsIn(pod.spec, list).map((container) => stringIn(container, "name")),
  );
  if (wanted !== "") {
    if (all.includes(wanted)) return wanted;
    throw badRequest(`container ${wanted} is not valid for pod ${name}`);
  }
  const main = objectsIn(pod.spec, "containers");
  if (main.length === 1) return stringIn(main[0], "name");
  throw badRequest(`a container name must be specified for pod ${name}, choose one of: [${all.join(" ")}]`);
}

/** The node that the pod runs on; "" if it is not scheduled. */
export function nodeOf(pod: KubernetesObject): string {
  return stringIn(pod.spec, "nodeName");
}

/** Throws a 400 if the pod is not scheduled. */
export function requireNode(pod: KubernetesObject): string {
  const node = nodeOf(pod);
  if (node === "") throw badRequest(`pod ${pod.metadata.name} does not have a host assigned`);
  return node;
}
