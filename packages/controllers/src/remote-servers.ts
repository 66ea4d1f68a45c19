/** The port through which controllers reach aggregated API servers. */
import type { KubernetesObject } from "@quorate/object";

/** A namespaced resource of an aggregated API server. */
export interface RemoteResource {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
}

/** Every method waits for the aggregated API server, up to a timeout. */
export interface RemoteServers {
  /** Rejects with the reason if the APIService's server does not respond. */
  probe(apiService: KubernetesObject): Promise<void>;
  /** The deletable namespaced resources; `unknown`: group versions whose discovery failed. */
  namespaced(): Promise<{
    readonly known: readonly RemoteResource[];
    readonly unknown: readonly string[];
  }>;
  /** Deletes all objects of the namespace; resolves with those that are left. */
  empty(resource: RemoteResource, namespace: string): Promise<readonly KubernetesObject[]>;
}
