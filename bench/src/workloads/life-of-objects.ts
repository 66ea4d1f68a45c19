/** The life of many objects as steps for client-go: made, read, changed in three ways, watched, deleted. */
import type { GoStep } from "../client/go-client.ts";
import { configMapBody, configMapPath } from "./config-map.ts";
import { customBody, customPath } from "./custom-resource.ts";

const JSON_TYPE = "application/json";
const WATCHERS = 100;
const WRITERS = 64;
const LISTERS = 8;

/** Half of the objects lie in each of the first two; the third is watched. */
export const LIFE_NAMESPACES = ["life-0", "life-1", "life-watched"] as const;
/** The custom resource. */
export const LIFE_PLURAL = "gadgets";

/** What the objects are, and how they travel. */
export interface Subject {
  readonly mediaType: string;
  /** The field that holds `turn`, which every write changes. */
  readonly part: "data" | "spec";
  readonly field: string;
  readonly sample: string;
  path(namespace: string, name?: string): string;
}

/** ConfigMaps with a payload of so many bytes. */
export function configMapSubject(mediaType = JSON_TYPE, bytes?: number): Subject {
  return {
    mediaType,
    part: "data",
    field: "index",
    sample: configMapBody("", 0, bytes),
    path: configMapPath,
  };
}

/** Objects with three dozen fields. */
export const CUSTOM_SUBJECT: Subject = {
  mediaType: JSON_TYPE,
  part: "spec",
  field: "payload",
  sample: customBody(LIFE_PLURAL, "", 1),
  path: (namespace, name) => customPath(LIFE_PLURAL, namespace, name),
};

function bodyOf({ sample, part, field }: Subject, turn: string): string {
  const object = JSON.parse(sample);
  object.metadata = { name: "o-{object}", labels: { app: "bench", shard: "s{tenth}" } };
  object[part][field] = turn;
  return JSON.stringify(object);
}

/** By name, in their order; they leave nothing behind but in the watched namespace. */
export function lifeOfObjects(subject: Subject, objects: number): Readonly<Record<string, GoStep>> {
  const { mediaType, path, part, field } = subject;
  const each = { accept: mediaType, objects, requests: objects, concurrency: WRITERS };
  const one = { ...each, path: path("life-{half}", "o-{object}") };
  const create = { ...each, method: "POST", contentType: mediaType, body: bodyOf(subject, "turn-a") };
  const list = (query: string, objectsARequest: number): GoStep => ({
    ...each,
    method: "GET",
    path: path("life-0") + query,
    requests: Math.ceil(objects / objectsARequest),
    concurrency: LISTERS,
  });
  return {
    create: { ...create, path: path("life-{half}"), keeps: true },
    get: { ...one, method: "GET", requests: objects * 2 },
    list: list("", 100),
    "list, gzip": { ...list("", 250), gzip: true },
    "list of 500": list("?limit=500", 20),
    "list by label": list("?labelSelector=shard%3Ds3", 20),
    update: { ...one, method: "PUT", contentType: mediaType, replaces: ["turn-a", "turn-b"] },
    patch: {
      ...one,
      method: "PATCH",
      contentType: "application/merge-patch+json",
      body: JSON.stringify({ [part]: { [field]: "turn-c" } }),
    },
    apply: {
      ...one,
      method: "PATCH",
      path: `${one.path}?fieldManager=applier&force=true`,
      contentType: "application/apply-patch+yaml",
      body: bodyOf(subject, "turn-d"),
    },
    watch: {
      ...create,
      path: path("life-watched"),
      requests: Math.ceil(objects / 5),
      concurrency: LISTERS,
      watchers: WATCHERS,
      watchPath: `${path("life-watched")}?watch=true`,
    },
    delete: { ...one, method: "DELETE" },
  };
}
