/**
 * In-use protection: a finalizer that an object has until it is being deleted and is no longer in use.
 * Admission adds it on create only, and an update such as `kubectl replace` may drop it.
 * Shared by kube-controller-manager's three protection controllers.
 */

import { WorkQueue } from "@quorate/client/work-queue";
import type { KubernetesObject } from "@quorate/object";
import { ObjectInformer, type ResourceStore, type StoredObject } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { changeObject, findObject } from "../write-as-server.ts";

/** The protected resource, its finalizer, and its users. */
export interface InUseProtectionOptions {
  readonly controllerName: string;
  readonly group: string;
  readonly resource: string;
  readonly finalizer: string;
  /** Whether anything uses the object, as of now. */
  readonly isInUse: (context: ControllerContext, object: KubernetesObject) => Promise<boolean>;
  /** Core resources whose deletion or change may end a use. */
  readonly users: readonly string[];
  /** The `namespace/name` of each object that a user holds. */
  readonly keysUsedBy?: (user: StoredObject) => readonly string[];
}

const CONCURRENCY = 5;

/** Adds the finalizer where it is missing, and removes it from terminating objects that are not in use. */
export class InUseProtection implements Controller {
  readonly name: string;
  readonly #context: ControllerContext;
  readonly #options: InUseProtectionOptions;
  readonly #store: ResourceStore;
  /** Keys of terminating objects that are still in use. */
  readonly #held = new Set<string>();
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
      run: (key) => this.#sync(key),
      failed: (object, why) => log("warn", `${this.name} could not sync an object yet`, { object, why }),
    });
    this.#queue = queue;
    const own = new ObjectInformer(
      { store: this.#store, clock, log },
      {
        seen: (object) => {
          const isProtected = object.metadataValue("finalizers")?.includes(this.#options.finalizer);
          if (isProtected && !object.metadataValue("deletionTimestamp")) return;
          queue.add(`${object.namespace}/${object.name}`);
        },
        gone: ({ namespace, name }) => this.#held.delete(`${namespace}/${name}`),
      },
    );
    const requeue = () => {
      for (const key of this.#held) queue.add(key);
    };
    const { keysUsedBy = () => [] } = this.#options;
    const gone = (user: StoredObject) => {
      if (this.#held.size === 0) return;
      for (const key of keysUsedBy(user)) if (this.#held.has(key)) queue.add(key);
    };
    const seen = (user: StoredObject, previous?: StoredObject) => {
      if (this.#held.size === 0) return;
      if (user.metadataValue("deletionTimestamp")) gone(user);
      if (previous === undefined) return;
      const kept = keysUsedBy(user);
      for (const key of keysUsedBy(previous)) if (this.#held.has(key) && !kept.includes(key)) queue.add(key);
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
    await this.#queue?.stop();
  }

  async #sync(key: string): Promise<undefined> {
    const [namespace = "", name = ""] = key.split("/");
    const { finalizer, isInUse } = this.#options;
    const object = (await findObject(this.#store, namespace, name))?.decode();
    const { deletionTimestamp, finalizers = [], uid } = object?.metadata ?? {};
    if (!object || !deletionTimestamp || !finalizers.includes(finalizer)) {
      this.#held.delete(key);
      if (object && !deletionTimestamp && !finalizers.includes(finalizer))
        await this.#protect(namespace, name);
      return undefined;
    }
    // Safety: recorded before the check, so that a user that is deleted during it is not missed.
    this.#held.add(key);
    if (await isInUse(this.#context, object)) return undefined;
    await changeObject(this.#store, this.#context.clock, {
      namespace,
      name,
      uid,
      manager: this.name,
      change: ({ metadata }) => {
        const kept = (metadata.finalizers ?? []).filter((one) => one !== finalizer);
        metadata.finalizers = kept;
        return true;
      },
    });
    this.#held.delete(key);
    return undefined;
  }

  async #protect(namespace: string, name: string): Promise<void> {
    const { finalizer } = this.#options;
    await changeObject(this.#store, this.#context.clock, {
      namespace,
      name,
      manager: this.name,
      change: ({ metadata }) => {
        const { deletionTimestamp, finalizers = [] } = metadata;
        if (deletionTimestamp || finalizers.includes(finalizer)) return false;
        metadata.finalizers = [...finalizers, finalizer];
        return true;
      },
    });
  }
}
