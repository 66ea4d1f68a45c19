/**
 * The resources of aggregated APIs, as the aggregated discovery document lists them: from the server's own
 * aggregated discovery, or else its legacy document. A server that does not respond contributes only its
 * version, marked as stale.
 */
import { SUPERUSER_GROUP, type UserInfo } from "@quorate/auth";
import type { Clock } from "@quorate/base";
import {
  isObject,
  type JsonObject,
  objectIn,
  objectsIn,
  parseJson,
  stringIn,
  stringsIn,
} from "@quorate/object";
import type { BufferedResponse } from "../proxy/read-response.ts";
import type { Aggregator } from "./aggregator.ts";
import { DocumentCache } from "./document-cache.ts";
import type { RemoteApi } from "./remote-api.ts";

const LIMIT_MS = 5_000;
const AGGREGATED = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
/** Compat: the user as which kube-apiserver reads discovery. */
export const AGGREGATOR_USER: UserInfo = {
  name: "system:kube-aggregator",
  uid: "",
  groups: [SUPERUSER_GROUP],
  extra: {},
};

const NO_KIND: JsonObject = { group: "", version: "", kind: "" };

/** An APIVersionDiscovery; undefined where the server has no such document. */
type Listed = JsonObject | undefined;

/** One instance per server. */
export class RemoteDiscovery {
  readonly #aggregated: DocumentCache<Listed>;
  readonly #older: DocumentCache<JsonObject>;

  constructor(aggregator: Aggregator, clock: Clock) {
    const about = { user: AGGREGATOR_USER, limitMs: LIMIT_MS };
    this.#aggregated = new DocumentCache(aggregator.client, clock, {
      request: () => ({ ...about, path: "/apis", accept: AGGREGATED }),
      read: readAggregated,
    });
    this.#older = new DocumentCache(aggregator.client, clock, {
      request: ({ group, version }) => ({
        ...about,
        path: `/apis/${group}/${version}`,
        accept: "application/json",
      }),
      read: readOlder,
    });
  }

  /** Never rejects. */
  async versionOf(remote: RemoteApi): Promise<JsonObject> {
    const { version } = remote;
    if (!remote.isAvailable) return { version, freshness: "Stale" };
    try {
      const listed = (await this.#aggregated.of(remote)) ?? (await this.#older.of(remote));
      return { ...listed, freshness: "Current" };
    } catch {
      return { version, freshness: "Stale" };
    }
  }
}

function readAggregated({ status, headers, bytes }: BufferedResponse, { group, version }: RemoteApi): Listed {
  if (status === 503) throw new Error("the server is unavailable");
  const type = headers["content-type"] ?? "";
  if (status !== 200 || !type.includes("as=APIGroupDiscoveryList") || !type.includes("v=v2"))
    return undefined;
  const groups = objectsIn(parseJson(bytes.toString()), "items");
  const own = groups.find((one) => stringIn(objectIn(one, "metadata"), "name") === group);
  const listed = objectsIn(own, "versions").find((one) => stringIn(one, "version") === version);
  if (listed === undefined) return { version };
  return { ...listed, resources: objectsIn(listed, "resources").map(completed) };
}

/** Compat: some releases of client-go panic if no kind is given. */
function completed(resource: JsonObject): JsonObject {
  const { subresources } = resource;
  const withKind = (one: JsonObject): JsonObject => ({ responseKind: NO_KIND, ...one });
  return {
    singularResource: "",
    ...withKind(resource),
    ...(subresources !== undefined && { subresources: objectsIn(resource, "subresources").map(withKind) }),
  };
}

function readOlder({ status, bytes }: BufferedResponse, { version }: RemoteApi): JsonObject {
  if (status !== 200) throw new Error(`the server responded with ${status}`);
  const resources = new Map<string, JsonObject>();
  const entries = objectsIn(parseJson(bytes.toString()), "resources");
  for (const entry of entries) {
    const name = stringIn(entry, "name");
    if (name.includes("/")) continue;
    const item: JsonObject = {
      resource: name,
      responseKind: kindOf(entry),
      scope: entry.namespaced === true ? "Namespaced" : "Cluster",
      singularResource: stringIn(entry, "singularName"),
      verbs: [...stringsIn(entry, "verbs")],
    };
    for (const list of ["shortNames", "categories"]) if (entry[list] !== undefined) item[list] = entry[list];
    resources.set(name, item);
  }
  for (const entry of entries) {
    const [parent, subresource] = stringIn(entry, "name").split("/", 2);
    const item = subresource === undefined ? undefined : resources.get(parent!);
    if (item === undefined) continue;
    const subresources = Array.isArray(item.subresources) ? item.subresources : [];
    const own = {
      subresource: subresource!,
      responseKind: kindOf(entry),
      verbs: [...stringsIn(entry, "verbs")],
    };
    item.subresources = [...subresources, own];
  }
  return { version, resources: [...resources.values()].filter(isObject) };
}

function kindOf(entry: JsonObject): JsonObject {
  return {
    group: stringIn(entry, "group"),
    version: stringIn(entry, "version"),
    kind: stringIn(entry, "kind"),
  };
}
