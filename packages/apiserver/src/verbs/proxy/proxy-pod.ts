/** pods/proxy: a request to a port of a pod, at its own address. */
import {
  badRequest,
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectsIn,
  serviceUnavailable,
  stringIn,
} from "@quorate/object";
import { mayReach } from "../../proxy/global-address.ts";
import type { ResourceRequest } from "../../resource-request.ts";
import { forwardTo } from "./forward-to.ts";
import { addressesOf } from "./pod-addresses.ts";
import { proxiedName } from "./proxied-name.ts";

const PORTS = { "": 80, http: 80, https: 443 } as const;

/** Throws a 400 where the pod has no address that may be reached. */
export async function proxyPod(request: ResourceRequest, options: JsonObject): Promise<void> {
  const { api, namespace } = request;
  const { scheme, name, port } = proxiedName(request.name, "pod");
  const pod = (await api.stores.store("", "pods").get(namespace, name)).decodeSparsely();
  const [host = ""] = addressesOf(pod);
  if (!mayReach(host, api.proxying)) throw badRequest("address not allowed");
  await forwardTo(request, options, { scheme, host, port: portOf(pod, port) ?? PORTS[scheme] });
}

/** The port requested by number or name, or else the first container port. */
function portOf(pod: KubernetesObject, asked: string): number | undefined {
  if (/^\d{1,5}$/.test(asked)) return Number(asked);
  const ports = objectsIn(pod.spec, "containers").flatMap((container) => objectsIn(container, "ports"));
  const found = asked === "" ? ports[0] : ports.find((port) => stringIn(port, "name") === asked);
  if (found !== undefined) return numberIn(found, "containerPort");
  if (asked === "") return undefined;
  throw serviceUnavailable(`no port "${asked}" found for pod "${pod.metadata.name}"`);
}
