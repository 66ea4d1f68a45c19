/**
 * Classifies owner references: solid (the owner exists), dangling (it does not, or has another uid), or
 * waiting (it is in foreground deletion). The watch cache is used if it has the owner; that an owner is
 * absent is confirmed with the store for as long as its kind is served. An owner in an aggregated API
 * server can't be looked up, and counts as solid.
 */

import { BoundedCache } from "@quorate/base";
import type { ObjectMeta, OwnerReference } from "@quorate/object";
import type { StoredObject } from "@quorate/registry";
import { parseApiVersion, type ResourceTable } from "@quorate/schema";
import type { ControllerContext } from "../controller.ts";
import { findAsStored, findServedStore } from "../write-as-server.ts";
import type { OwnerGraph } from "./owner-graph.ts";

/** The finalizer of foreground deletion. */
export const FOREGROUND = "foregroundDeletion";
/** The finalizer of orphan deletion. */
export const ORPHAN = "orphan";

/** Bound: size of the absent owner cache; a uid is never reused. */
const ABSENT_MAX = 500;

/** The owner references of one object, by class. */
export interface ClassifiedOwners {
  readonly solid: readonly OwnerReference[];
  readonly dangling: readonly OwnerReference[];
  readonly waiting: readonly OwnerReference[];
}

/** Classifies owner references, with a bounded cache of absent owners. */
export class OwnerLookup {
  readonly #context: ControllerContext;
  readonly #graph: OwnerGraph;
  readonly #absent = new BoundedCache<string, true>(ABSENT_MAX);

  constructor(context: ControllerContext, graph: OwnerGraph) {
    this.#context = context;
    this.#graph = graph;
  }

  #findResource({ apiVersion, kind }: OwnerReference): ResourceTable | undefined {
    const parsed = parseApiVersion(apiVersion);
    return parsed && this.#context.schema.findResourceOfKind(parsed.group, parsed.version, kind);
  }

  /** Undefined: a cluster-scoped object references a namespaced owner, which can't be resolved. */
  async classify(
    namespace: string,
    owners: readonly OwnerReference[],
  ): Promise<ClassifiedOwners | undefined> {
    const classified = { solid: [], dangling: [], waiting: [] } as {
      [state in keyof ClassifiedOwners]: OwnerReference[];
    };
    for (const owner of owners) {
      const resource = this.#findResource(owner);
      if (!resource && (await this.#isAggregated(owner))) {
        classified.solid.push(owner);
        continue;
      }
      if (!resource && this.#wasDeleted(namespace, owner)) {
        classified.dangling.push(owner);
        continue;
      }
      // It may be served later.
      if (!resource) throw new Error(`no resource of kind ${owner.kind} in ${owner.apiVersion} is served`);
      if (resource.namespaced && namespace === "") return undefined;
      classified[await this.#stateOf(resource, resource.namespaced ? namespace : "", owner)].push(owner);
    }
    return classified;
  }

  /** Whether all owners are cached and none is waiting: the fast path, with nothing to do. */
  async areSolidInCache(namespace: string, owners: readonly OwnerReference[]): Promise<boolean> {
    for (const owner of owners) {
      const { name, uid } = owner;
      const resource = this.#findResource(owner);
      if (!resource || (resource.namespaced && namespace === "")) return false;
      const store = this.#context.stores.store(resource.group, resource.resource);
      const found = await findAsStored(store, resource.namespaced ? namespace : "", name, true);
      const metadata = found && metadataOf(found);
      if (metadata?.uid !== uid || isWaiting(metadata)) return false;
    }
    return true;
  }

  /** Whether the APIService of its group version names a Service. */
  async #isAggregated({ apiVersion }: OwnerReference): Promise<boolean> {
    const parsed = parseApiVersion(apiVersion);
    const store = findServedStore(this.#context.stores, "apiregistration.k8s.io", "apiservices");
    const apiService =
      parsed && store && (await findAsStored(store, "", `${parsed.version}.${parsed.group}`));
    return Boolean(apiService?.valueAt("spec.service.name"));
  }

  /** For an owner that can't be looked up, since its CRD has gone too. */
  #wasDeleted(namespace: string, { uid, apiVersion, kind }: OwnerReference): boolean {
    const deleted = this.#graph.findDeleted(uid);
    if (deleted?.kind !== kind || deleted.group !== parseApiVersion(apiVersion)?.group) return false;
    return deleted.namespace === "" || deleted.namespace === namespace;
  }

  async #stateOf(
    resource: ResourceTable,
    namespace: string,
    owner: OwnerReference,
  ): Promise<keyof ClassifiedOwners> {
    const identity = `${owner.apiVersion}/${owner.kind}/${namespace}/${owner.name}/${owner.uid}`;
    if (this.#absent.has(identity)) return "dangling";
    const store = this.#context.stores.store(resource.group, resource.resource);
    const find = async (cached: boolean) => {
      const found = await findAsStored(store, namespace, owner.name, cached);
      const metadata = found && metadataOf(found);
      return metadata?.uid === owner.uid ? metadata : undefined;
    };
    const metadata = (await find(true)) ?? (await find(false));
    if (!metadata) {
      // Safety: an aggregated API server hides a CRD or a built-in resource of its group version.
      if (await this.#isAggregated(owner)) return "solid";
      this.#absent.set(identity, true);
      return "dangling";
    }
    return isWaiting(metadata) ? "waiting" : "solid";
  }
}

function isWaiting({ deletionTimestamp, finalizers }: ObjectMeta): boolean {
  return deletionTimestamp !== undefined && (finalizers?.includes(FOREGROUND) ?? false);
}

function metadataOf(object: StoredObject): ObjectMeta {
  const deletionTimestamp = object.metadataValue("deletionTimestamp");
  const finalizers = deletionTimestamp === undefined ? undefined : object.metadataValue("finalizers");
  return { uid: object.metadataValue("uid"), deletionTimestamp, finalizers };
}
