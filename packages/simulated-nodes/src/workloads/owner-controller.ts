/**
 * The base of the workload controllers: any change to an owner, or to an object that it controls, enqueues
 * the owner. One reconcile per object at a time; failures are retried.
 */
import { type Log, SystemClock } from "@quorate/base";
import { WorkQueue } from "@quorate/client/work-queue";
import type { KubernetesObject } from "@quorate/object";
import { claimDependents, isOrphan, selectorOf } from "./claim-dependents.ts";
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
  /** Whether owners adopt and release the objects of `owned` by their selector. */
  readonly adopts?: boolean;
  /** Whether objects that are being deleted are reconciled too. */
  readonly syncsDeleted?: boolean;
  /** Returning a number requeues after that many milliseconds. The object must not be modified. */
  readonly sync: (object: KubernetesObject) => Promise<number | undefined>;
}

const CONCURRENCY = 5;

/** Runs from construction until `stop`. */
export class OwnerController {
  readonly #queue: WorkQueue;

  constructor({ name, log, kind, owners, owned, adopts, syncsDeleted, sync }: OwnerControllerOptions) {
    this.#queue = new WorkQueue({
      clock: new SystemClock(),
      concurrency: CONCURRENCY,
      run: async (key) => {
        const object = owners.find(key);
        if (object === undefined) return undefined;
        // The garbage collector deletes the dependents of an owner that is being deleted.
        if (object.metadata.deletionTimestamp !== undefined && !syncsDeleted) return undefined;
        if (adopts) for (const cache of owned) await claimDependents(object, owners, cache);
        return sync(object);
      },
      failed: (object, why) => log("debug", `${name} tries again`, { object, why }),
    });
    owners.onChange((object) => this.#queue.add(keyOf(object)));
    for (const cache of owned) {
      cache.onChange((object, before) => {
        const { namespace } = object.metadata;
        // The former owner of an object that was released has lost it.
        const names = [object, before]
          .flatMap((one) => one?.metadata.ownerReferences ?? [])
          .filter((one) => one.controller && one.kind === kind)
          .map((one) => one.name);
        for (const name of new Set(names)) this.#queue.add(`${namespace ?? ""}/${name}`);
        if (adopts && isOrphan(object)) {
          this.addAll(owners.inNamespace(namespace).filter((owner) => selectorOf(owner)(object)));
        }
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
