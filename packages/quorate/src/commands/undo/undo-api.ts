/** The API as undo uses it: discovery, single objects, writes and access reviews, all as the caller. */
import { CodedError } from "@quorate/base";
import type { ApiClient } from "@quorate/client";
import type { ApiResponse } from "@quorate/client/api-client";
import { AGGREGATED_DISCOVERY } from "@quorate/client/find-resource";
import {
  fieldOf,
  isTrueIn,
  type JsonObject,
  type KubernetesObject,
  objectJson,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";

/** The field manager of undo's writes, until it has restored the object's managedFields. */
export const MANAGER = "quorate-undo";

/** A resource whose objects can be listed and created, in its preferred version. */
export interface Resource {
  readonly group: string;
  readonly apiVersion: string;
  readonly plural: string;
  readonly kind: string;
  readonly isNamespaced: boolean;
}

/** An object with its resource. */
export interface Item {
  readonly resource: Resource;
  readonly object: KubernetesObject;
}

/** The path of a collection; without a namespace, of all namespaces. */
export function collectionOf(resource: Resource, namespace = "", apiVersion = resource.apiVersion): string {
  const scope = resource.isNamespaced && namespace ? `/namespaces/${encodeURIComponent(namespace)}` : "";
  return `/${resource.group ? "apis" : "api"}/${apiVersion}${scope}/${resource.plural}`;
}

/** The path of an object, in its own version. */
export function pathOf({ resource, object: { apiVersion, metadata } }: Item): string {
  const collection = collectionOf(resource, metadata.namespace, apiVersion);
  return `${collection}/${encodeURIComponent(metadata.name ?? "")}`;
}

/** `secrets`, `deployments.apps`. */
export function resourceName({ group, plural }: Pick<Resource, "group" | "plural">): string {
  return group ? `${plural}.${group}` : plural;
}

/** `deployment/web in shop`; without the namespace if that is the `implied` one. */
export function nameOf({ resource, object }: Item, implied = ""): string {
  const { name, namespace } = object.metadata;
  return `${resource.kind.toLowerCase()}/${name}${!namespace || namespace === implied ? "" : ` in ${namespace}`}`;
}

/** Wraps a client, which it does not close. */
export class UndoApi {
  readonly client: ApiClient;
  resources: Resource[] = [];
  readonly #reviews = new Map<string, Promise<boolean>>();

  constructor(client: ApiClient) {
    this.client = client;
  }

  /** Reads `resources` anew. */
  async discover(): Promise<void> {
    const found = new Map<string, Resource>();
    for (const root of ["/api", "/apis"]) {
      for (const entry of objectsIn(await this.client.get(root, undefined, AGGREGATED_DISCOVERY), "items")) {
        const group = stringIn(entry.metadata, "name");
        for (const version of objectsIn(entry, "versions")) {
          const apiVersion = `${group && `${group}/`}${stringIn(version, "version")}`;
          for (const one of objectsIn(version, "resources")) {
            const [plural, kind] = [stringIn(one, "resource"), stringIn(one.responseKind, "kind")];
            const isStored = ["list", "create"].every((verb) => stringsIn(one, "verbs").includes(verb));
            const resource = { group, apiVersion, plural, kind, isNamespaced: one.scope === "Namespaced" };
            if (isStored && !found.has(resourceName(resource))) found.set(resourceName(resource), resource);
          }
        }
      }
    }
    this.resources = [...found.values()];
  }

  /** The resource of a kind, whatever the version. */
  findResource(apiVersion: string, kind: string): Resource | undefined {
    const group = apiVersion.includes("/") ? apiVersion.split("/")[0] : "";
    return this.resources.find((one) => one.group === group && one.kind === kind);
  }

  /** The object at a path; throws API_REFUSED for any status but 200, 403 and 404. */
  async find(path: string): Promise<KubernetesObject | "absent" | "forbidden"> {
    const { status, body } = await this.client.request({ path });
    if (status === 200) return body as unknown as KubernetesObject;
    if (status === 404) return "absent";
    if (status === 403) return "forbidden";
    throw new CodedError("API_REFUSED", `GET ${path}: ${stringIn(body, "message")}`);
  }

  /** PATCH sends a JSON merge patch. */
  write(method: string, path: string, body: unknown, isDryRun = false): Promise<ApiResponse> {
    return this.client.request({
      method,
      path: `${path}?fieldManager=${MANAGER}${isDryRun ? "&dryRun=All" : ""}`,
      body: objectJson(body),
      contentType: method === "PATCH" ? "application/merge-patch+json" : "application/json",
    });
  }

  /** Whether the caller has a permission, given as the `resourceAttributes` of an access review. */
  may(resourceAttributes: JsonObject): Promise<boolean> {
    const key = objectJson(resourceAttributes);
    const type = { apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectAccessReview" };
    const path = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";
    const review =
      this.#reviews.get(key) ??
      this.write("POST", path, { ...type, spec: { resourceAttributes } }).then(({ body }) =>
        isTrueIn(fieldOf(body, "status"), "allowed"),
      );
    this.#reviews.set(key, review);
    return review;
  }
}
