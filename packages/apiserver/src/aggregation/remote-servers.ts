/**
 * What a member's controllers need from aggregated API servers: availability checks, and the deletion of
 * their objects when a namespace is deleted.
 */

import type { UserInfo } from "@quorate/auth";
import { messageOf } from "@quorate/base";
import {
  type JsonObject,
  type KubernetesObject,
  objectsIn,
  parseJson,
  stringIn,
  stringsIn,
} from "@quorate/object";
import { hostPort } from "@quorate/webhook";
import { BackendPool, type Connect } from "../proxy/backend-pool.ts";
import { type RemoteApi, remoteApiOf, requireAvailable } from "./remote-api.ts";
import { RemoteClient, type RemoteClientOptions } from "./remote-client.ts";
import { AGGREGATOR_USER } from "./remote-discovery.ts";

/** Its dependencies. */
export interface RemoteServersOptions extends Omit<RemoteClientOptions, "backends"> {
  readonly connect?: Connect;
}

/** A namespaced resource of an aggregated API server. */
export interface RemoteResource {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
}

/** The result of discovery. */
export interface RemoteResources {
  readonly known: readonly RemoteResource[];
  /** Versions whose discovery failed, as `group/version`. */
  readonly unknown: readonly string[];
}

const LIMIT_MS = 5_000;
const DELETION_MS = 60_000;
/** Whole objects may add up to more than a response may have. */
const METADATA_ONLY = "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1,application/json";
/** One of several endpoints may be down; one that responds is enough. */
const MORE_TRIES = 4;
/** Compat: the statuses that Kubernetes' namespace controller takes for an unsupported verb. */
const UNSUPPORTED: ReadonlySet<number> = new Set([404, 405]);
/** Compat: the user that empties namespaces in Kubernetes; a default role allows it. */
const NAMESPACE_CONTROLLER: UserInfo = {
  name: "system:serviceaccount:kube-system:namespace-controller",
  uid: "",
  groups: ["system:serviceaccounts", "system:serviceaccounts:kube-system", "system:authenticated"],
  extra: {},
};

/** Keeps its connections between requests, until `close`. */
export class RemoteServers {
  readonly #options: RemoteServersOptions;
  readonly #backends: BackendPool;
  readonly #client: RemoteClient;
  /** Each version's last discovery result, which still applies while its server is down. */
  readonly #resources = new Map<string, readonly RemoteResource[]>();

  constructor(options: RemoteServersOptions) {
    this.#options = options;
    this.#backends = new BackendPool(options.connect);
    this.#client = new RemoteClient({ ...options, backends: this.#backends });
  }

  /** Rejects with the last attempt's error if the APIService's server does not respond. */
  async probe(apiService: KubernetesObject): Promise<void> {
    const remote = remoteApiOf(apiService)!;
    try {
      await this.#probeOnce(remote);
    } catch {
      const tries = Array.from({ length: MORE_TRIES }, () => this.#probeOnce(remote));
      await Promise.any(tries).catch((error: AggregateError) => {
        throw error.errors.at(-1);
      });
    }
  }

  /** The namespaced resources that support deletion. */
  async namespaced(): Promise<RemoteResources> {
    const known: RemoteResource[] = [];
    const unknown: string[] = [];
    for (const remote of await this.#remotes()) {
      const name = `${remote.group}/${remote.version}`;
      const listed = await this.#listResources(remote).catch(() => this.#resources.get(name));
      if (listed === undefined) unknown.push(name);
      else {
        this.#resources.set(name, listed);
        known.push(...listed);
      }
    }
    return { known, unknown };
  }

  /**
   * Deletes all objects of a namespace; resolves with those that are left. An unavailable server is not
   * asked: it may hang, and hold up the deletion of other namespaces.
   */
  async empty({ group, version, resource }: RemoteResource, namespace: string): Promise<KubernetesObject[]> {
    const remote = (await this.#remotes()).find((one) => one.group === group && one.version === version);
    if (remote === undefined) return [];
    requireAvailable(remote);
    const path = `${rootOf(remote)}/namespaces/${encodeURIComponent(namespace)}/${resource}`;
    const about = { user: NAMESPACE_CONTROLLER, limitMs: DELETION_MS };
    const list = async (): Promise<KubernetesObject[]> => {
      const { status, bytes } = await this.#client.send(remote, { ...about, path, accept: METADATA_ONLY });
      if (UNSUPPORTED.has(status)) return [];
      if (status !== 200) throw new Error(`GET ${path}: ${status}`);
      return objectsIn(parseJson(bytes.toString()), "items") as unknown as KubernetesObject[];
    };
    const found = await list();
    if (found.length === 0) return found;
    const all = `${path}?propagationPolicy=Background`;
    const { status } = await this.#client.send(remote, { ...about, method: "DELETE", path: all });
    if (UNSUPPORTED.has(status)) {
      // The server has no deletecollection: delete one by one.
      for (const { metadata } of found) {
        const one = `${path}/${encodeURIComponent(metadata.name ?? "")}`;
        await this.#client.send(remote, { ...about, method: "DELETE", path: one });
      }
    } else if (status >= 300) throw new Error(`DELETE ${path}: ${status}`);
    return list();
  }

  close(): void {
    this.#backends.close();
  }

  async #remotes(): Promise<RemoteApi[]> {
    const store = this.#options.stores.store("apiregistration.k8s.io", "apiservices");
    const { items } = await store.list({ namespace: "", resourceVersion: "0" });
    return items.flatMap((item) => remoteApiOf(item.decode()) ?? []);
  }

  async #listResources(remote: RemoteApi): Promise<readonly RemoteResource[]> {
    requireAvailable(remote);
    const about = { user: AGGREGATOR_USER, limitMs: LIMIT_MS };
    const { status, bytes } = await this.#client.send(remote, { ...about, path: rootOf(remote) });
    if (status !== 200) throw new Error(`the server responded with ${status}`);
    const { group, version } = remote;
    return objectsIn(parseJson(bytes.toString()) as JsonObject, "resources")
      .filter((entry) => entry.namespaced === true && !stringIn(entry, "name").includes("/"))
      .filter((entry) => ["list", "delete"].every((verb) => stringsIn(entry, "verbs").includes(verb)))
      .map((entry) => ({ group, version, resource: stringIn(entry, "name") }));
  }

  async #probeOnce(remote: RemoteApi): Promise<void> {
    const backend = await this.#client.backendOf(remote);
    const path = rootOf(remote);
    const url = `https://${hostPort(backend.address)}${path}`;
    const fail = (why: string): never => {
      throw new Error(`failing or missing response from ${url}: ${why}`);
    };
    const request = { path, user: AGGREGATOR_USER, limitMs: LIMIT_MS };
    const { status } = await this.#client.send(remote, request).catch((error) => fail(messageOf(error)));
    if (status < 200 || status > 299) fail(`bad status from ${url}: ${status}`);
  }
}

function rootOf({ group, version }: RemoteApi): string {
  return group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
}
