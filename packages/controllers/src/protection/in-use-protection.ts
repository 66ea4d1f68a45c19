/**
 * In-use protection: a finalizer that is removed once its object is being deleted and is no longer in use.
 * Shared by kube-controller-manager's three protection controllers.
 *
 * Deviation: a missing finalizer is not added. Suites written for envtest remove it before they delete.
 */

import { messageOf, sleepOn } from "@quorate/base";
import { WorkQueue } from "@quorate/client/work-queue";
import type { KubernetesObject } from "@quorate/object";
import { afterTimeSlice, ObjectInformer, type ResourceStore, type StoredObject } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { changeObject, findObject } from "../write-as-server.ts";

/** The protected resource, its finalizer, and its users. */
export interface InUseProtectionOptions {
  readonly controllerName: string;
  readonly group: string;
  readonly resource: string;
  readonly finalizer: string;
  /** Reads the users as of now; the result tells whether one of the named objects is in use. */
  readonly findUses: (
    context: ControllerContext,
    namespace: string,
    names: ReadonlySet<string>,
  ) => Promise<(object: KubernetesObject) => boolean>;
  /** Core resources whose deletion or change may end a use. */
  readonly users: readonly string[];
  /** The `namespace/name` of each object that a user holds. */
  readonly keysUsedBy?: (user: StoredObject) => readonly string[];
}

/** Namespaces at a time. */
const CONCURRENCY = 5;
/** Bound: reads or writes at a time in one namespace. */
const OBJECTS_AT_ONCE = 8;
/** Bound: users go one by one. While many objects wait for theirs, a sync first lets more become due. */
const GATHER = { fromHeld: 100, ms: 200 } as const;

/** Removes the finalizer from objects that are being deleted and are not in use. */
export class InUseProtection implements Controller {
  readonly name: string;
  readonly #context: ControllerContext;
  readonly #options: InUseProtectionOptions;
  readonly #store: ResourceStore;
  /** Keys of terminating objects that are still in use. */
  readonly #held = new Set<string>();
  /** The names to sync, by namespace. Bound: they share one read of the users, which may be many. */
  readonly #due = new Map<string, Set<string>>();
  #followers: readonly ObjectInformer[] = [];
  #queue: WorkQueue | undefined;

  constructor(context: ControllerContext, options: InUseProtectionOptions) {
    this.name = options.controllerName;
    this.#context = context;
    this.#options = options;
    this.#store = context.stores.store(options.group, options.resource);
  }

  start(): void {
    const { clock, log, stores } = this.#context;
    const queue = new WorkQueue({
      metrics: this.#context.queueMetrics?.(this.name),
      clock,
      concurrency: CONCURRENCY,
      run: (namespace) => this.#sync(namespace),
      failed: (namespace, why) =>
        log("warn", `${this.name} could not sync an object yet`, { namespace, why }),
    });
    this.#queue = queue;
    const enqueue = (key: string) => {
      const [namespace = "", name = ""] = key.split("/");
      this.#markDue(namespace, name);
      queue.add(namespace);
    };
    const own = new ObjectInformer(
      { store: this.#store, clock, log },
      {
        seen: (object) => {
          if (object.metadataValue("deletionTimestamp")) enqueue(`${object.namespace}/${object.name}`);
        },
        gone: ({ namespace, name }) => this.#held.delete(`${namespace}/${name}`),
      },
    );
    const requeue = () => {
      for (const key of this.#held) enqueue(key);
    };
    const { keysUsedBy = () => [] } = this.#options;
    const gone = (user: StoredObject) => {
      if (this.#held.size === 0) return;
      for (const key of keysUsedBy(user)) if (this.#held.has(key)) enqueue(key);
    };
    const seen = (user: StoredObject, previous?: StoredObject) => {
      if (this.#held.size === 0) return;
      if (user.metadataValue("deletionTimestamp")) gone(user);
      if (previous === undefined) return;
      const kept = keysUsedBy(user);
      for (const key of keysUsedBy(previous)) if (this.#held.has(key) && !kept.includes(key)) enqueue(key);
    };
    const users = this.#options.users.map(
      (resource) =>
        new ObjectInformer(
          { store: stores.store("", resource), clock, log },
          { seen, gone, restarted: requeue },
        ),
    );
    this.#followers = [own, ...users];
    for (const follower of this.#followers) follower.start();
  }

  async stop(): Promise<void> {
    for (const follower of this.#followers) follower.stop();
    const queue = this.#queue;
    this.#queue = undefined;
    await queue?.stop();
    this.#due.clear();
  }

  #markDue(namespace: string, name: string): void {
    this.#due.set(namespace, (this.#due.get(namespace) ?? new Set<string>()).add(name));
  }

  /** Rejects after all objects have had their turn if one has failed; those that did stay due. */
  async #sync(namespace: string): Promise<undefined> {
    if (this.#held.size >= GATHER.fromHeld) {
      await sleepOn(this.#context.clock, GATHER.ms);
    }
    const names = [...(this.#due.get(namespace) ?? [])];
    this.#due.delete(namespace);
    let failure: string | undefined;
    const forEach = async (all: readonly string[], run: (name: string) => Promise<void>) => {
      const attempt = (name: string) =>
        run(name).catch((error: unknown) => {
          failure ??= `${name}: ${messageOf(error)}`;
          this.#markDue(namespace, name);
        });
      for (let at = 0; at < all.length && this.#queue; at += OBJECTS_AT_ONCE) {
        await afterTimeSlice();
        await Promise.all(all.slice(at, at + OBJECTS_AT_ONCE).map(attempt));
      }
    };
    const { finalizer, findUses } = this.#options;
    const terminating = new Map<string, KubernetesObject>();
    await forEach(names, async (name) => {
      const object = (await findObject(this.#store, namespace, name))?.decode();
      const { deletionTimestamp, finalizers = [] } = object?.metadata ?? {};
      if (object && deletionTimestamp && finalizers.includes(finalizer)) {
        // Safety: recorded before the users are read, so that one that is deleted meanwhile is not missed.
        this.#held.add(`${namespace}/${name}`);
        terminating.set(name, object);
        return;
      }
      this.#held.delete(`${namespace}/${name}`);
    });
    let uses: ReturnType<typeof findUses> | undefined;
    await forEach([...terminating.keys()], async (name) => {
      const object = terminating.get(name)!;
      uses ??= findUses(this.#context, namespace, new Set(terminating.keys()));
      if (!(await uses)(object)) await this.#release(namespace, name, object.metadata.uid);
    });
    if (failure) throw new Error(failure);
    return undefined;
  }

  async #release(namespace: string, name: string, uid: string | undefined): Promise<void> {
    await changeObject(this.#store, this.#context.clock, {
      namespace,
      name,
      uid,
      manager: this.name,
      change: ({ metadata }) => {
        metadata.finalizers = (metadata.finalizers ?? []).filter((one) => one !== this.#options.finalizer);
        return true;
      },
    });
    this.#held.delete(`${namespace}/${name}`);
  }
}
