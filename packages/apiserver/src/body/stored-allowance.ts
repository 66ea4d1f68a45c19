/**
 * A stored object may have more objects in its lists than a body may: patches add up, and kube-apiserver and
 * earlier releases have no such limit. It can still be updated and applied as a whole.
 */
import { isObject, StatusError } from "@quorate/object";
import type { Api } from "../api.ts";
import type { ResourceRequest } from "../resource-request.ts";

/** What an update may add, such as conditions and managed fields. */
const ADDED_OBJECTS_MAX = 1000;

function countListedObjects(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  const isList = Array.isArray(value);
  let count = 0;
  for (const item of isList ? value : Object.values(value)) {
    count += countListedObjects(item) + (isList && isObject(item) ? 1 : 0);
  }
  return count;
}

/**
 * The API with the limits for a second try at decoding a body that has failed with `error`. Rejects with
 * `error` unless it is a 413 and the stored object is beyond the limit itself.
 */
export async function allowForStored(request: ResourceRequest, error: unknown): Promise<Api> {
  if (!(error instanceof StatusError) || error.status.code !== 413) throw error;
  const { api, namespace, name } = request;
  const stored = await request
    .enterStore()
    .get(namespace, name)
    .catch(() => undefined);
  const count = stored === undefined ? 0 : countListedObjects(stored.decode());
  if (count <= api.limits.listedObjectsMax) throw error;
  return { ...api, limits: { ...api.limits, listedObjectsMax: count + ADDED_OBJECTS_MAX } };
}
