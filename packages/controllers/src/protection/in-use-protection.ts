/**
 * In-use protection: a finalizer that is removed once its object is being deleted and is no longer in use.
 * Shared by kube-controller-manager's three protection controllers.
 *
 * Deviation: a missing finalizer is not added. Suites written for envtest remove it before they delete.
 */

import { ObjectInformer, type ResourceStore, type StoredObject } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import { changeObject, findObject } from "../write-as-server.ts";
import { NamespaceQueue } from "./namespace-queue.ts";
import { UseCounts, type Users } from "./use-counts.ts";

/** The protected resource, its finalizer, and its users. */
export interface InUseProtectionOptions {
  readonly controllerName: string;
  readonly group: string;
  readonly resource: string;
  readonly finalizer: string;
  readonly users: readonly Users[];
  /** For objects that tell it themselves. */
  readonly isUsed?: (object: StoredObject) => boolean;
}

/** Removes the finalizer from objects that are being deleted and are not in use. */
export class InUseProtection implements Controller {
  readonly name: string;
  readonly #context: ControllerContext;
  readonly #options: InUseProtectionOptions;
  readonly #store: ResourceStore;
  /** Keys of terminating objects that are still in use. */
  readonly #held = new Set<string>();
  #informer: ObjectInformer | undefined;
  #counts: readonly UseCounts[] = [];
  #queue: NamespaceQueue | undefined;

  constructor(context: ControllerContext, options: InUseProtectionOptions) {
    this.name = options.controllerName;
    this.#context = context;
    this.#options = options;
    this.#store = context.stores.store(options.group, options.resource);
  }

  start(): void {
    const { clock, log } = this.#context;
    const queue = new NamespaceQueue({
      metrics: this.#context.queueMetrics?.(this.name),
      clock,
      run: (namespace, name) => this.#sync(namespace, name),
      failed: (namespace, why) =>
        log("warn", `${this.name} could not sync an object yet`, { namespace, why }),
    });
    this.#queue = queue;
    this.#counts = this.#options.users.map(
      (one) => new UseCounts(this.#context, one, { keys: this.#held, queue }),
    );
    this.#informer = new ObjectInformer(
      { store: this.#store, clock, log },
      {
        seen: (object) => {
          if (object.metadataValue("deletionTimestamp")) queue.add(object.namespace, object.name);
        },
        gone: ({ namespace, name }) => this.#held.delete(`${namespace}/${name}`),
      },
    );
    this.#informer.start();
  }

  async stop(): Promise<void> {
    this.#informer?.stop();
    for (const counts of this.#counts) counts.stop();
    await this.#queue?.stop();
    this.#counts = [];
    this.#held.clear();
  }

  async #sync(namespace: string, name: string): Promise<void> {
    const { finalizer, isUsed } = this.#options;
    const object = await findObject(this.#store, namespace, name);
    if (
      !object?.metadataValue("deletionTimestamp") ||
      !object.metadataValue("finalizers")?.includes(finalizer)
    ) {
      this.#held.delete(`${namespace}/${name}`);
      return;
    }
    // Safety: recorded before the users are read, so that one that is deleted meanwhile is not missed.
    this.#held.add(`${namespace}/${name}`);
    if (isUsed?.(object)) return;
    for (const counts of this.#counts) if (await counts.isUsed(object)) return;
    await this.#release(namespace, name, object.metadataValue("uid"));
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
