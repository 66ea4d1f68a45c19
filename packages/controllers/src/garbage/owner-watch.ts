/**
 * The garbage collector's graph builder: watches every deletable resource, built-in or custom, and enqueues
 * objects with owner references, objects with a foreground or orphan finalizer, and dependents of deleted
 * owners.
 */
import { jsonEqual, type OwnerReference } from "@quorate/object";
import { ObjectInformer, type StoredObject } from "@quorate/registry";
import type { ResourceTable } from "@quorate/schema";
import type { ControllerContext } from "../controller.ts";
import { storedResources } from "../stored-resources.ts";
import { graphKeyOf, parseGraphKey, resourceKeyOf } from "./graph-key.ts";
import type { DeletedOwner, OwnerGraph } from "./owner-graph.ts";
import { FOREGROUND, ORPHAN } from "./owner-lookup.ts";

/** Events are many, short-lived, and own nothing. */
const IGNORED = "/events";
const CRDS = "apiextensions.k8s.io/customresourcedefinitions";

/** The graph to fill and the callback to notify. */
export interface OwnerWatchOptions {
  readonly context: ControllerContext;
  readonly graph: OwnerGraph;
  /** Enqueues an object. */
  readonly due: (key: string) => void;
  /** Enqueues a dependent that is not terminating, whose owners are new. */
  readonly ownersDue: (key: string, namespace: string, owners: readonly OwnerReference[]) => void;
}

/** Syncs the graph with the watch caches, also as resources are added and removed. */
export class OwnerWatch {
  readonly #options: OwnerWatchOptions;
  readonly #followers = new Map<string, ObjectInformer>();
  readonly #clusterScoped = new WeakSet<ObjectInformer>();
  /** Owners in foreground deletion: key by uid. */
  readonly #waiting = new Map<string, string>();
  #generation = -1;
  #isStopped = false;
  /** Dependents of one owner come in runs, and share the list. */
  #lastOwners: readonly OwnerReference[] = [];

  constructor(options: OwnerWatchOptions) {
    this.#options = options;
  }

  start(): void {
    this.#watchServed();
  }

  stop(): void {
    this.#isStopped = true;
    for (const follower of this.#followers.values()) follower.stop();
    this.#followers.clear();
  }

  /** True once the graph has synced with the watch caches; false on `stop`, when it may be incomplete. */
  async untilCaughtUp(): Promise<boolean> {
    // Safety: one informer may begin to relist while another is awaited.
    while (!this.#isStopped) {
      const behind: ObjectInformer[] = [];
      // Not over a copy: asking the informer of CRDs may add others.
      for (const follower of this.#followers.values()) if (!follower.isCaughtUp()) behind.push(follower);
      if (behind.length === 0) return true;
      await Promise.all(behind.map((follower) => follower.untilCaughtUp()));
    }
    return false;
  }

  /**
   * Why the graph may lack a dependent of an owner in this namespace (empty: cluster-scoped); undefined if it
   * has them all. The dependents of a namespaced owner are in its namespace.
   */
  whyIncomplete(namespace: string): string | undefined {
    for (const [key, follower] of this.#followers) {
      // The custom resources of an unreadable CRD are not watched, and may be in any namespace.
      const isAnywhere = namespace === "" || key === CRDS;
      if (!isAnywhere && this.#clusterScoped.has(follower)) continue;
      const why = follower.whyIncomplete((object) => isAnywhere || object.namespace === namespace);
      if (why) return why;
    }
    return undefined;
  }

  /** Resources change with their CRDs; the schema is updated before any watcher is notified. */
  #watchServed(): void {
    const { schema } = this.#options.context;
    if (schema.generation === this.#generation) return;
    this.#generation = schema.generation;
    this.#follow(storedResources(schema, ["list", "watch", "delete"]));
  }

  #follow(resources: readonly ResourceTable[]): void {
    const { stores, clock, log } = this.#options.context;
    const wanted = new Map(resources.map((resource) => [resourceKeyOf(resource), resource]));
    wanted.delete(IGNORED);
    for (const [key, follower] of this.#followers) {
      if (wanted.has(key)) continue;
      // The last deletions of its objects.
      follower.pull();
      follower.stop();
      this.#followers.delete(key);
      this.#removeResource(key);
    }
    for (const [key, { group, resource, kind, namespaced }] of wanted) {
      if (this.#followers.has(key)) continue;
      const findStore = () => stores.store(group, resource);
      const follower = new ObjectInformer(
        // Safety: a dependent that a conversion webhook's failure hid would not be orphaned, and so deleted.
        { store: findStore(), findStore, clock, log, skipsUnreadable: true, asStored: true },
        {
          seen: (object) => this.#seen(key, object),
          gone: (object) => this.#gone(key, object, { group, kind, namespace: object.namespace }),
          unreadable: (_object, previous) => previous && this.#gone(key, previous),
          restarted: (isRelist) => {
            this.#watchServed();
            if (isRelist) this.#enqueueAll(key);
          },
        },
      );
      this.#followers.set(key, follower);
      if (!namespaced) this.#clusterScoped.add(follower);
      follower.start();
    }
  }

  #removeResource(resourceKey: string): void {
    const { graph, due } = this.#options;
    graph.removeResource(resourceKey);
    for (const [uid, key] of this.#waiting) {
      if (resourceKeyOf(parseGraphKey(key)) === resourceKey) this.#waiting.delete(uid);
      // Its blockers may have been among the resource's objects.
      else due(key);
    }
  }

  /** Deletions may have been missed: all owner references are checked again. */
  #enqueueAll(resourceKey: string): void {
    const { graph, due } = this.#options;
    this.#removeResource(resourceKey);
    for (const { key } of graph.all()) due(key);
  }

  #seen(resourceKey: string, object: StoredObject): void {
    if (resourceKey === CRDS) this.#watchServed();
    const { graph, due, ownersDue } = this.#options;
    const key = graphKeyOf(resourceKey, object.namespace, object.name);
    const known = graph.find(key);
    const ownerReferences = object.metadataValue("ownerReferences") ?? [];
    const isTerminating = object.metadataValue("deletionTimestamp") !== undefined;
    if (ownerReferences.length === 0 && !known && !isTerminating) return;
    // Most changes of a dependent, such as a pod's status, are of no concern.
    if (known && !isTerminating && jsonEqual(known.owners, ownerReferences)) return;
    const finalizers = (isTerminating && object.metadataValue("finalizers")) || [];
    const isDeletingDependents = finalizers.includes(FOREGROUND);
    if (ownerReferences.length > 0) {
      if (!jsonEqual(this.#lastOwners, ownerReferences)) this.#lastOwners = ownerReferences;
      graph.set({ key, resourceKey, owners: this.#lastOwners, isTerminating, isDeletingDependents });
    } else {
      graph.remove(key);
    }
    if (known) this.#wakeOwners(known.owners);
    const uid = (isTerminating && object.metadataValue("uid")) || "";
    if (!isDeletingDependents) this.#waiting.delete(uid);
    else if (!this.#waiting.has(uid)) {
      // Bound: once, since an owner's status may change with each dependent that goes.
      this.#waiting.set(uid, key);
      for (const dependent of graph.dependentsOf(uid)) due(dependent.key);
    }
    if (ownerReferences.length > 0 && !isTerminating) ownersDue(key, object.namespace, this.#lastOwners);
    else if (isDeletingDependents || finalizers.includes(ORPHAN) || ownerReferences.length > 0) due(key);
  }

  /** Without `deleted` it has become unreadable: its dependents are retried until it can be looked up. */
  #gone(resourceKey: string, object: StoredObject, deleted?: DeletedOwner): void {
    if (resourceKey === CRDS) this.#watchServed();
    const { graph, due } = this.#options;
    const key = graphKeyOf(resourceKey, object.namespace, object.name);
    const known = graph.find(key);
    graph.remove(key);
    if (known) this.#wakeOwners(known.owners);
    if (graph.size === 0 && this.#waiting.size === 0) return;
    const uid = object.metadataValue("uid") ?? "";
    this.#waiting.delete(uid);
    if (deleted) graph.markDeleted(uid, deleted);
    for (const dependent of graph.dependentsOf(uid)) due(dependent.key);
  }

  /** Owners in foreground deletion may have one blocker less. */
  #wakeOwners(owners: readonly { readonly uid: string }[]): void {
    for (const { uid } of owners) {
      const key = this.#waiting.get(uid);
      if (key !== undefined) this.#options.due(key);
    }
  }
}
