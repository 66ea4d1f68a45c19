/**
 * namespace-controller: deletes the content of a terminating namespace, reports what remains in its status,
 * and removes the `kubernetes` finalizer once it is empty.
 *
 * Safety: another member may briefly see the namespace as active and admit a create. So the first pass waits
 * until every member's watch cache has had time to see the deletion, and the content is checked again before
 * the finalizer is removed.
 */

import { WorkQueue } from "@quorate/client/work-queue";
import { formatTime, type KubernetesObject, stringsIn } from "@quorate/object";
import { ObjectInformer, type ResourceStore } from "@quorate/registry";
import type { Controller, ControllerContext } from "../controller.ts";
import type { RemoteServers } from "../remote-servers.ts";
import { changeObject, findObject, serverContext } from "../write-as-server.ts";
import { updateNamespaceConditions } from "./namespace-conditions.ts";
import { type ContentPass, deleteNamespaceContent } from "./namespace-content.ts";

/** How long after a namespace's deletion the first pass begins. A function must not reject. */
export type SettleMs = number | (() => Promise<number>);

/** Options of the namespace controller. */
export interface NamespaceDeletionOptions {
  readonly settleMs: SettleMs;
  /** Their objects in the namespace are deleted too; absent: no API aggregation. */
  readonly remote?: RemoteServers | undefined;
}

const CONCURRENCY = 10;
const FINALIZER = "kubernetes";
/** Bounds of the requeue delay for content that finalizers or grace periods hold. */
const REQUEUE_MIN_MS = 500;
const REQUEUE_MAX_MS = 8_000;

/** Finalizes every terminating namespace, including those deleted before it started. */
export class NamespaceDeletion implements Controller {
  readonly name = "namespace-controller";
  readonly #context: ControllerContext;
  readonly #options: NamespaceDeletionOptions;
  readonly #namespaces: ResourceStore;
  readonly #attempts = new Map<string, number>();
  #follower: ObjectInformer | undefined;
  #queue: WorkQueue | undefined;

  constructor(context: ControllerContext, options: NamespaceDeletionOptions) {
    this.#context = context;
    this.#options = options;
    this.#namespaces = context.stores.store("", "namespaces");
  }

  start(): void {
    const { clock, log } = this.#context;
    const queue = new WorkQueue({
      metrics: this.#context.queueMetrics?.(this.name),
      clock,
      concurrency: CONCURRENCY,
      run: (name) => this.#sync(name),
      failed: (namespace, why) => log("warn", "a namespace could not be emptied yet", { namespace, why }),
    });
    this.#queue = queue;
    this.#follower = new ObjectInformer(
      { store: this.#namespaces, clock, log, skipsUnreadable: true },
      {
        seen: (object) => {
          if (!object.metadataValue("deletionTimestamp")) return;
          const { settleMs } = this.#options;
          if (typeof settleMs === "number") queue.addAfter(object.name, settleMs);
          else void settleMs().then((ms) => queue.addAfter(object.name, ms));
        },
        gone: (object) => this.#attempts.delete(object.name),
        goneUnreadable: (object) => this.#attempts.delete(object.name),
      },
    );
    this.#follower.start();
  }

  async stop(): Promise<void> {
    this.#follower?.stop();
    await this.#queue?.stop();
  }

  /** Returns the requeue delay in milliseconds. */
  async #sync(name: string): Promise<number | undefined> {
    const found = await findObject(this.#namespaces, "", name);
    const namespace = found?.decode();
    if (!namespace?.metadata.deletionTimestamp) return undefined;
    if (stringsIn(namespace.spec, "finalizers").length === 0) return this.#remove(namespace);
    // Safety: a create that was admitted just before the deletion may not have been committed when the first
    // pass lists. It is once the status has been written.
    const isEmpty = (await this.#pass(namespace, this.#options.remote)) && (await this.#pass(namespace));
    if (!isEmpty) return this.#requeueMs(name);
    this.#attempts.delete(name);
    await this.#finalize(namespace);
    return undefined;
  }

  /** Deletes the content and writes the status; returns whether nothing remains. */
  async #pass(namespace: KubernetesObject, remote?: RemoteServers): Promise<boolean> {
    const pass = await deleteNamespaceContent(this.#context, namespace.metadata, remote);
    await this.#writeStatus(namespace, pass);
    const { remaining, errors } = pass.result;
    if (errors.length > 0) throw new Error(errors.join(", "));
    return remaining.length === 0;
  }

  #requeueMs(name: string): number {
    const attempts = this.#attempts.get(name) ?? 0;
    this.#attempts.set(name, attempts + 1);
    return Math.min(REQUEUE_MIN_MS * 2 ** attempts, REQUEUE_MAX_MS);
  }

  async #writeStatus({ metadata }: KubernetesObject, { result }: ContentPass): Promise<void> {
    const { clock } = this.#context;
    await changeObject(this.#namespaces, clock, {
      namespace: "",
      name: metadata.name!,
      uid: metadata.uid!,
      subresource: "status",
      manager: this.name,
      change: (current) => {
        const status = { ...current.status, phase: "Terminating" };
        const isChanged = updateNamespaceConditions(status, result, formatTime(clock.wallMs()));
        const isTerminating = current.status?.["phase"] === "Terminating";
        if (!isChanged && isTerminating) return false;
        current.status = status;
        return true;
      },
    });
  }

  async #finalize({ metadata }: KubernetesObject): Promise<void> {
    const finalized = await changeObject(this.#namespaces, this.#context.clock, {
      namespace: "",
      name: metadata.name!,
      uid: metadata.uid!,
      subresource: "finalize",
      manager: this.name,
      change: (current) => {
        const finalizers = stringsIn(current.spec, "finalizers");
        if (!finalizers.includes(FINALIZER)) return false;
        current.spec = { ...current.spec, finalizers: finalizers.filter((one) => one !== FINALIZER) };
        return true;
      },
    });
    const after = finalized?.decode();
    if (after && stringsIn(after.spec, "finalizers").length === 0) await this.#remove(after);
  }

  /** The final delete, unless the store has done it already; metadata finalizers may still hold it. */
  async #remove({ metadata }: KubernetesObject): Promise<undefined> {
    const { clock } = this.#context;
    const current = await findObject(this.#namespaces, "", metadata.name!);
    const now = current?.decode().metadata;
    if (!now || now.uid !== metadata.uid || (now.finalizers?.length ?? 0) > 0) return undefined;
    await this.#namespaces.delete(
      "",
      metadata.name!,
      { preconditions: { uid: metadata.uid! } },
      serverContext(clock, ""),
    );
    return undefined;
  }
}
