/**
 * componentstatuses: deprecated, read by old tools, and probed on each request. The only component here is
 * the store.
 *
 * Deviation: kube-apiserver also probes a scheduler and a controller manager on its own machine, which we
 * don't run.
 */
import { messageOf } from "@quorate/base";
import { type KubernetesObject, notFound } from "@quorate/object";
import { plainObject, type StoredObject } from "@quorate/registry";
import { parseListOptions } from "../request/list-options.ts";
import type { ResourceRequest } from "../resource-request.ts";
import { LIST_OFFER, OBJECT_OFFER } from "../response/media-type.ts";

const STORE = "etcd-0";

/** Responds with one component, or a 404. */
export async function getComponentStatus(request: ResourceRequest): Promise<void> {
  const { api, exchange, codec } = request;
  const media = api.representation.negotiate(exchange, OBJECT_OFFER);
  if (request.name !== STORE) throw notFound({ group: "", resource: "componentstatus" }, request.name);
  return api.representation.sendObject(exchange, 200, await storeStatus(request), codec, media);
}

/** Responds with the list of components that the selectors match. */
export async function listComponentStatuses(request: ResourceRequest): Promise<void> {
  const { api, exchange, codec } = request;
  const media = api.representation.negotiate(exchange, LIST_OFFER);
  const { labelSelector, fieldSelector } = parseListOptions(request.query, request.resource, "");
  const item = await storeStatus(request);
  const { labels } = item.decode().metadata;
  const isSelected =
    (labelSelector?.matches(labels) ?? true) &&
    (fieldSelector?.matches((field) => (field === "metadata.name" ? item.name : "")) ?? true);
  await api.representation.sendList(exchange, { items: isSelected ? [item] : [], revision: 0 }, codec, media);
}

/** Healthy if a linearizable read succeeds. */
async function storeStatus({ api }: ResourceRequest): Promise<StoredObject> {
  let status = "True";
  let message = "ok";
  try {
    await api.stores.store("", "namespaces").list({ namespace: "", limit: 1 });
  } catch (error) {
    status = "False";
    message = messageOf(error);
  }
  const object: KubernetesObject = {
    kind: "ComponentStatus",
    apiVersion: "v1",
    metadata: { name: STORE },
    conditions: [{ type: "Healthy", status, message }],
  };
  return plainObject(object);
}
