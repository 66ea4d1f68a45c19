/** services/proxy: a request to one of the pods behind a service. */

import {
  type JsonObject,
  type KubernetesObject,
  numberIn,
  objectsIn,
  serviceUnavailable,
  stringIn,
} from "@quorate/object";
import { ObjectLookup } from "@quorate/registry";
import { mayReach } from "../../proxy/global-address.ts";
import { readyEndpoints, type ServiceEndpoint } from "../../proxy/service-endpoints.ts";
import type { ResourceRequest } from "../../resource-request.ts";
import { forwardTo } from "./forward-to.ts";
import { addressesOf } from "./pod-addresses.ts";
import { proxiedName } from "./proxied-name.ts";

const PORT_NUMBER = /^\d+$/;

/** Throws a 503 where the service has no such port, or no ready endpoints. */
export async function proxyService(request: ResourceRequest, options: JsonObject): Promise<void> {
  const { api, namespace } = request;
  const { scheme, name, port } = proxiedName(request.name, "service");
  // Compat: a missing Service is a 404 only if its port is requested by number; else it has no endpoints.
  const found = PORT_NUMBER.test(port)
    ? await api.stores.store("", "services").get(namespace, name)
    : await new ObjectLookup(api.stores).find("", "services", namespace, name);
  const service = found?.decode() ?? { kind: "Service", apiVersion: "v1", metadata: { namespace, name } };
  const endpoints = await readyEndpoints(api.stores, api.random, service, portName(service, port));
  for (const endpoint of endpoints) {
    if (await isPods(request, endpoint)) return forwardTo(request, options, { scheme, ...endpoint });
  }
  throw serviceUnavailable(`no endpoints available for service "${name}"`);
}

/** A port is requested by its name or by the Service's port number. */
function portName(service: KubernetesObject, asked: string): string {
  if (!PORT_NUMBER.test(asked)) return asked;
  const found = objectsIn(service.spec, "ports").find((port) => numberIn(port, "port") === Number(asked));
  if (found !== undefined) return stringIn(found, "name");
  const { name } = service.metadata;
  throw serviceUnavailable(`no service port ${Number(asked)} found for service "${name}"`);
}

/** Permission to write endpoints must not give access to anything but pods. */
async function isPods(
  { api, namespace }: ResourceRequest,
  { host, target }: ServiceEndpoint,
): Promise<boolean> {
  if (stringIn(target, "namespace") !== namespace || !mayReach(host, api.proxying)) return false;
  const pod = await new ObjectLookup(api.stores).find("", "pods", namespace, stringIn(target, "name"));
  return pod !== undefined && addressesOf(pod.decodeSparsely()).includes(host);
}
