/**
 * garbage-collector-controller: deletes objects whose owners are all gone, and implements the propagation
 * policies Foreground (dependents first) and Orphan (dependents lose the owner reference). Every write has
 * uid and resourceVersion preconditions, so a second garbage collector does no harm.
 */

import { WorkQueue } from "@quorate/client/work-queue";
import type { KubernetesObject, ObjectMeta, OwnerReference } from "@quorate/object";
import type { DeleteOptions, ResourceStore } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { changeObject, findAsStored, findServedStore, hasStatus, serverContext } from "../write-as-server.ts";
import { type ObjectName, parseGraphKey } from "./graph-key.ts";
import { OwnerGraph } from "./owner-graph.ts";
import { FOREGROUND, ORPHAN, OwnerLookup } from "./owner-lookup.ts";
import { OwnerWatch } from "./owner-watch.ts";
import { SiblingGroups, type Siblings } from "./sibling-groups.ts";

const CONCURRENCY = 20;
/** Bound: the writes of all dependents at once would hold up, or crowd out, those of clients. */
const ORPHANS_AT_ONCE = 32;

interface Item extends ObjectName {
  readonly store: ResourceStore;
  readonly uid: string;
  readonly metadata: ObjectMeta;
}

/** Watches every resource; deletes nothing before the owner graph has synced with the watch caches. */
export class GarbageCollector implements Controller {
  readonly name = "garbage-collector-controller";
  readonly #context: ControllerContext;
  #graph = new OwnerGraph();
  #lookup: OwnerLookup;
  #watch: OwnerWatch | undefined;
  #queue: WorkQueue | undefined;

  constructor(context: ControllerContext) {
    this.#context = context;
    this.#lookup = new OwnerLookup(context, this.#graph);
  }

  start(): void {
    const context = this.#context;
    const groups = new SiblingGroups();
    const queue = new WorkQueue({
      metrics: this.#context.queueMetrics?.(this.name),
      clock: context.clock,
      concurrency: CONCURRENCY,
      run: (key) => this.#sync(key, groups.take(key)),
      failed: (object, why) => context.log("debug", "an object could not be collected yet", { object, why }),
    });
    this.#queue = queue;
    this.#graph = new OwnerGraph();
    this.#lookup = new OwnerLookup(context, this.#graph);
    this.#watch = new OwnerWatch({
      context,
      graph: this.#graph,
      due: (key) => queue.add(key),
      ownersDue: (key, namespace, owners) => {
        if (!groups.join(key, namespace, owners)) queue.add(key);
      },
    });
    this.#watch.start();
  }

  async stop(): Promise<void> {
    this.#watch?.stop();
    await this.#queue?.stop();
  }

  async #sync(key: string, siblings: Siblings | undefined): Promise<undefined> {
    if (siblings) await this.#checkSiblings(siblings);
    const name = parseGraphKey(key);
    if (await this.#isSettled(key, name.namespace)) return undefined;
    // Safety: before the graph has synced, an owner could appear to have no dependents.
    if (!(await this.#watch?.untilCaughtUp())) return undefined;
    const item = await this.#read(name);
    if (!item) return undefined;
    const { deletionTimestamp, finalizers = [], ownerReferences = [] } = item.metadata;
    if (deletionTimestamp) {
      // Safety: dependents may be in another store than their owner, with a cache that lags.
      if (finalizers.includes(FOREGROUND) || finalizers.includes(ORPHAN))
        await this.#context.stores.alignCaches();
      if (finalizers.includes(FOREGROUND)) await this.#releaseOwner(item);
      else if (finalizers.includes(ORPHAN)) await this.#orphanDependents(item);
    } else if (ownerReferences.length > 0) {
      await this.#collect(item, ownerReferences);
    }
    return undefined;
  }

  /** Never rejects, since a retry would be without them: each then meets the failure itself. */
  async #checkSiblings({ namespace, owners, others }: Siblings): Promise<void> {
    if (await this.#lookup.areSolidInCache(namespace, owners).catch(() => false)) return;
    for (const key of others) this.#queue?.add(key);
  }

  /** Reads the graph and the watch cache. A change that they lack arrives as an event and is handled then. */
  async #isSettled(key: string, namespace: string): Promise<boolean> {
    const dependent = this.#graph.find(key);
    if (!dependent || dependent.isTerminating) return false;
    return this.#lookup.areSolidInCache(namespace, dependent.owners);
  }

  async #read(name: ObjectName): Promise<Item | undefined> {
    const store = findServedStore(this.#context.stores, name.group, name.resource);
    if (!store) return undefined;
    const found = await findAsStored(store, name.namespace, name.name);
    const metadata = found?.decodeSparsely().metadata;
    return metadata?.uid ? { ...name, store, uid: metadata.uid, metadata } : undefined;
  }

  /**
   * Foreground deletion: removes the finalizer once no dependent blocks the owner. Bound: it runs for each
   * dependent that goes, so it does not enqueue the others; OwnerWatch has.
   */
  async #releaseOwner(item: Item): Promise<void> {
    if (!(await this.#watch?.untilCaughtUp())) return;
    // An unreadable dependent does not block: it is to be deleted anyway, and is once it can be read.
    if (!this.#graph.isBlocked(item.uid)) await this.#removeFinalizer(item, FOREGROUND);
  }

  /** Orphan deletion: removes the owner reference from all dependents, then the finalizer. */
  async #orphanDependents(item: Item): Promise<void> {
    if (!(await this.#watch?.untilCaughtUp())) return;
    const dependents = this.#graph.dependentsOf(item.uid).map(({ key }) => parseGraphKey(key));
    // Safety: asked together with the dependents, since an object may become readable during the writes.
    const whyIncomplete = this.#watch?.whyIncomplete(item.namespace);
    let failure: PromiseRejectedResult | undefined;
    for (let at = 0; at < dependents.length; at += ORPHANS_AT_ONCE) {
      // A collector that stops does not wait for the rest.
      if (!(await this.#watch?.untilCaughtUp())) return;
      const batch = dependents.slice(at, at + ORPHANS_AT_ONCE);
      const results = await Promise.allSettled(batch.map((one) => this.#removeOwners(one, [item.uid])));
      failure ??= results.find((result) => result.status === "rejected");
    }
    if (failure) throw failure.reason;
    this.#waitIfIncomplete(item, whyIncomplete);
    await this.#removeFinalizer(item, ORPHAN);
  }

  /** Throws if there is a reason, so that the owner keeps its finalizer and is retried with backoff. */
  #waitIfIncomplete({ resource, namespace, name }: Item, why: string | undefined): void {
    if (why === undefined) return;
    const fields = { resource, namespace, name, why };
    this.#context.log("warn", "a deletion waits for an object that may be a dependent", fields);
    throw new Error(why);
  }

  async #collect(item: Item, ownerReferences: readonly OwnerReference[]): Promise<void> {
    const owners = await this.#lookup.classify(item.namespace, ownerReferences);
    if (!owners) {
      this.#context.log("debug", "a cluster-scoped object has a namespaced owner", {
        name: item.name,
      });
      return;
    }
    const { solid, dangling, waiting } = owners;
    if (solid.length > 0) {
      const uids = [...dangling, ...waiting].map((owner) => owner.uid);
      if (uids.length > 0) await this.#removeOwners(item, uids, item.uid);
      return;
    }
    const dependents = this.#graph.dependentsOf(item.uid);
    if (waiting.length > 0 && dependents.length > 0) {
      // Two objects that block each other would deadlock.
      const mayDeadlock = dependents.some((dependent) => dependent.isDeletingDependents);
      const current = mayDeadlock ? await this.#unblockOwners(item) : item;
      if (current) await this.#delete(current, "Foreground");
      return;
    }
    const { finalizers = [] } = item.metadata;
    const own = finalizers.includes(ORPHAN)
      ? "Orphan"
      : finalizers.includes(FOREGROUND)
        ? "Foreground"
        : "Background";
    await this.#delete(item, own);
  }

  async #delete(item: Item, policy: NonNullable<DeleteOptions["propagationPolicy"]>): Promise<void> {
    const { store, namespace, name, uid } = item;
    const { resourceVersion } = item.metadata;
    const preconditions = { uid, ...(resourceVersion && { resourceVersion }) };
    try {
      await store.delete(
        namespace,
        name,
        { propagationPolicy: policy, preconditions },
        serverContext(this.#context.clock, namespace),
      );
    } catch (error) {
      if (!hasStatus(error, 404)) throw error;
    }
  }

  async #removeOwners(name: ObjectName, uids: readonly string[], uid?: string): Promise<void> {
    await this.#change(name, uid, (object) => {
      const owners = object.metadata.ownerReferences ?? [];
      const gone = new Set(uids);
      const kept = owners.filter((owner) => !gone.has(owner.uid));
      if (kept.length === owners.length) return false;
      object.metadata.ownerReferences = kept;
      if (kept.length === 0) delete object.metadata.ownerReferences;
      return true;
    });
  }

  /** Returns the item's new revision, unless it is gone or its owners have changed meanwhile. */
  async #unblockOwners(item: Item): Promise<Item | undefined> {
    await this.#change(item, item.uid, (object) => {
      for (const owner of object.metadata.ownerReferences ?? []) owner.blockOwnerDeletion = false;
      return true;
    });
    const current = await this.#read(item);
    return current?.uid === item.uid && ownerUidsOf(current) === ownerUidsOf(item) ? current : undefined;
  }

  async #removeFinalizer(item: Item, finalizer: string): Promise<void> {
    await this.#change(item, item.uid, (object) => {
      const { finalizers = [] } = object.metadata;
      if (!finalizers.includes(finalizer)) return false;
      object.metadata.finalizers = finalizers.filter((one) => one !== finalizer);
      if (object.metadata.finalizers.length === 0) delete object.metadata.finalizers;
      return true;
    });
  }

  async #change(
    { group, resource, namespace, name }: ObjectName,
    uid: string | undefined,
    change: (object: KubernetesObject) => boolean,
  ): Promise<void> {
    const store = this.#context.stores.store(group, resource);
    const manager = this.name;
    await changeObject(store, this.#context.clock, { namespace, name, uid, manager, change });
  }
}

function ownerUidsOf({ metadata }: Item): string {
  return (metadata.ownerReferences ?? []).map(({ uid }) => uid).join();
}
