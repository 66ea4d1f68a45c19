/**
 * Where a body may have more objects in its lists than `listedObjectsMax`: in a custom resource, and in an
 * update of an object that is stored with more. Patches add up, and kube-apiserver has no such limit.
 */
import { isObject, StatusError } from "@quorate/object";
import type { Api } from "../api.ts";
import type { ResourceRequest } from "../resource-request.ts";

/** What an update may add, such as conditions and managed fields. */
const ADDED_OBJECTS_MAX = 1000;

function withLimit(api: Api, listedObjectsMax: number): Api {
  return { ...api, limits: { ...api.limits, listedObjectsMax } };
}

/**
 * The API with the limits for the body of a request. A custom resource may have twice as many objects: it is
 * stored as JSON, and 1.5 MiB hold fewer than 200,000 that are not empty.
 */
export function apiForBody({ api, resource }: ResourceRequest): Api {
  return resource.customKind === undefined ? api : withLimit(api, 2 * api.limits.listedObjectsMax);
}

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
  const { namespace, name } = request;
  const api = apiForBody(request);
  const stored = await request
    .enterStore()
    .get(namespace, name)
    .catch(() => undefined);
  const count = stored === undefined ? 0 : countListedObjects(stored.decode());
  if (count <= api.limits.listedObjectsMax) throw error;
  return withLimit(api, count + ADDED_OBJECTS_MAX);
}
