/**
 * The base of the workload controllers: any change to an owner, or to an object that it controls, enqueues
 * the owner. One reconcile per object at a time; failures are retried.
 */
import { type Log, SystemClock } from "@quorate/base";
import { WorkQueue } from "@quorate/client/work-queue";
import type { KubernetesObject } from "@quorate/object";
import { keyOf, type ObjectCache } from "./object-cache.ts";

/** The watched objects and the reconcile function. */
export interface OwnerControllerOptions {
  /** As kube-controller-manager names it. */
  readonly name: string;
  readonly log: Log;
  /** The kind of the owners. */
  readonly kind: string;
  readonly owners: ObjectCache;
  readonly owned: readonly ObjectCache[];
  /** Whether objects that are being deleted are reconciled too. */
  readonly syncsDeleted?: boolean;
  /** Returning a number requeues after that many milliseconds. The object must not be modified. */
  readonly sync: (object: KubernetesObject) => Promise<number | undefined>;
}

const CONCURRENCY = 5;

/** Runs from construction until `stop`. */
export class OwnerController {
  readonly #queue: WorkQueue;

  constructor({ name, log, kind, owners, owned, syncsDeleted, sync }: OwnerControllerOptions) {
    this.#queue = new WorkQueue({
      clock: new SystemClock(),
      concurrency: CONCURRENCY,
      run: async (key) => {
        const object = owners.find(key);
        if (object === undefined) return undefined;
        // The garbage collector deletes the dependents of an owner that is being deleted.
        if (object.metadata.deletionTimestamp !== undefined && !syncsDeleted) return undefined;
        return sync(object);
      },
      failed: (object, why) => log("debug", `${name} tries again`, { object, why }),
    });
    owners.onChange((object) => this.#queue.add(keyOf(object)));
    for (const cache of owned) {
      cache.onChange(({ metadata }) => {
        const owner = metadata.ownerReferences?.find((one) => one.controller && one.kind === kind);
        if (owner !== undefined) this.#queue.add(`${metadata.namespace ?? ""}/${owner.name}`);
      });
    }
  }

  /** Enqueues all owners. */
  addAll(objects: Iterable<KubernetesObject>): void {
    for (const object of objects) this.#queue.add(keyOf(object));
  }

  stop(): Promise<void> {
    return this.#queue.stop();
  }
}
