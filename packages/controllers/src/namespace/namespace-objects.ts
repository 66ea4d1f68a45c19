/**
 * Ensures an object in every active namespace: creates it with the namespace, and restores it when it is
 * deleted or changed. Shared by `serviceaccount-controller` and `root-ca-certificate-publisher-controller`.
 */

import { WorkQueue } from "@quorate/client/work-queue";
import { type KubernetesObject, parseFieldSelector, StatusError } from "@quorate/object";
import { ObjectInformer, type ResourceStore } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import type { RootCaOwnership } from "../root-ca-ownership.ts";
import { changeObject, createIfAbsent, findObject, hasStatus } from "../write-as-server.ts";

/** Which object, and how it is created and reconciled. */
export interface NamespaceObjectOptions {
  readonly controllerName: string;
  /** The resource, in the core group. */
  readonly resource: string;
  readonly objectName: string;
  /** The object for a namespace. */
  readonly make: (namespace: string) => KubernetesObject;
  /** Reconciles an object in place; false if unchanged. */
  readonly reconcile?: (object: KubernetesObject) => boolean;
  /** For an object with a CA bundle, which kube-controller-manager may publish too. */
  readonly rootCa?: {
    readonly ownership: RootCaOwnership;
    readonly bundleOf: (object: KubernetesObject) => string | undefined;
  };
}

const CONCURRENCY = 5;

/** Ensures that every namespace that is not terminating has the object. */
export class NamespaceObjects implements Controller {
  readonly name: string;
  readonly #context: ControllerContext;
  readonly #options: NamespaceObjectOptions;
  readonly #namespaces: ResourceStore;
  readonly #objects: ResourceStore;
  #followers: readonly ObjectInformer[] = [];
  #queue: WorkQueue | undefined;

  constructor(context: ControllerContext, options: NamespaceObjectOptions) {
    this.name = options.controllerName;
    this.#context = context;
    this.#options = options;
    this.#namespaces = context.stores.store("", "namespaces");
    this.#objects = context.stores.store("", options.resource);
  }

  start(): void {
    const { clock, log } = this.#context;
    const { resource, objectName } = this.#options;
    const queue = new WorkQueue({
      metrics: this.#context.queueMetrics?.(this.name),
      clock,
      concurrency: CONCURRENCY,
      run: (namespace) => this.#sync(namespace),
      failed: (namespace, why) =>
        log("warn", `${resource} ${objectName} could not be made yet`, { namespace, why }),
    });
    this.#queue = queue;
    const fieldSelector = parseFieldSelector(`metadata.name=${objectName}`);
    this.#followers = [
      new ObjectInformer(
        { store: this.#namespaces, clock, log, skipsUnreadable: true },
        { seen: (namespace) => queue.add(namespace.name) },
      ),
      new ObjectInformer(
        { store: this.#objects, clock, log, fieldSelector, skipsUnreadable: true },
        {
          seen: (object) => this.#options.reconcile && queue.add(object.namespace),
          gone: (object) => queue.add(object.namespace),
          goneUnreadable: (object) => queue.add(object.namespace),
        },
      ),
    ];
    for (const follower of this.#followers) follower.start();
  }

  async stop(): Promise<void> {
    for (const follower of this.#followers) follower.stop();
    await this.#queue?.stop();
  }

  async #sync(name: string): Promise<undefined> {
    const namespace = (await findObject(this.#namespaces, "", name, true))?.decode();
    if (!namespace || namespace.metadata.deletionTimestamp) return undefined;
    const { objectName, make, reconcile, rootCa } = this.#options;
    const { clock } = this.#context;
    const found = await findObject(this.#objects, name, objectName, true);
    if (!found) {
      const delayMs = await rootCa?.ownership.delayForNew(namespace);
      if (delayMs) this.#queue?.addAfter(name, delayMs);
      else await this.#create(make(name));
    } else if (reconcile?.(found.decode())) {
      const object = found.decode();
      const bundle = rootCa?.bundleOf(object);
      const delayMs = await rootCa?.ownership.delayForExisting(object, bundle);
      if (delayMs) {
        this.#queue?.addAfter(name, delayMs);
        return undefined;
      }
      const written = await changeObject(this.#objects, clock, {
        namespace: name,
        name: objectName,
        manager: this.name,
        // A newer revision is synced again, and may have a bundle that must stay.
        change: (current) =>
          current.metadata.resourceVersion === object.metadata.resourceVersion && reconcile(current),
      });
      rootCa?.ownership.replaced(bundle, written);
    }
    return undefined;
  }

  async #create(object: KubernetesObject): Promise<void> {
    try {
      await createIfAbsent(this.#objects, this.#context.clock, object, this.name);
    } catch (error) {
      // Any other 403 is that of a quota, policy or webhook, which may allow it later.
      if (!isNamespaceTerminating(error) && !hasStatus(error, 404)) throw error;
    }
  }
}

function isNamespaceTerminating(error: unknown): boolean {
  const causes = error instanceof StatusError ? error.status.details?.causes : undefined;
  return causes?.some(({ reason }) => reason === "NamespaceTerminating") ?? false;
}
