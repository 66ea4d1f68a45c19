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
  /** How many pods a reconcile reads. If they are many, changes are collected for a while before each. */
  readonly podCountOf?: (owner: KubernetesObject) => number;
  /** Returning a number requeues after that many milliseconds. The object must not be modified. */
  readonly sync: (object: KubernetesObject) => Promise<number | undefined>;
}

const CONCURRENCY = 5;
/** Bound: with a reconcile for each change of each pod, their cost would grow with the square of the pods. */
const BATCH = { podsMin: 200, podsPerMs: 10, msMax: 1_000 } as const;
/** Begins the queue key that ends an owner's batch. The owner's own key may have a later timer. */
const BATCH_END = "/batch/";

/** Runs from construction until `stop`. */
export class OwnerController {
  readonly #queue: WorkQueue;
  readonly #podCountOf: OwnerControllerOptions["podCountOf"];

  constructor(options: OwnerControllerOptions) {
    const { name, log, kind, owners, owned, adopts, syncsDeleted, sync } = options;
    this.#podCountOf = options.podCountOf;
    this.#queue = new WorkQueue({
      clock: new SystemClock(),
      concurrency: CONCURRENCY,
      run: async (key) => {
        if (key.startsWith(BATCH_END)) return void this.#queue.add(key.slice(BATCH_END.length));
        const object = owners.find(key);
        if (object === undefined) return undefined;
        // The garbage collector deletes the dependents of an owner that is being deleted.
        if (object.metadata.deletionTimestamp !== undefined && !syncsDeleted) return undefined;
        if (adopts) for (const cache of owned) await claimDependents(object, owners, cache);
        return sync(object);
      },
      failed: (object, why) => log("debug", `${name} tries again`, { object, why }),
    });
    owners.onChange((object) => this.addAll([object]));
    for (const cache of owned) {
      cache.onChange((object, before) => {
        const { namespace } = object.metadata;
        // The former owner of an object that was released has lost it.
        const names = [object, before]
          .flatMap((one) => one?.metadata.ownerReferences ?? [])
          .filter((one) => one.controller && one.kind === kind)
          .map((one) => one.name);
        this.addAll([...new Set(names)].flatMap((name) => owners.find(`${namespace ?? ""}/${name}`) ?? []));
        if (adopts && isOrphan(object)) {
          this.addAll(owners.inNamespace(namespace).filter((owner) => selectorOf(owner)(object)));
        }
      });
    }
  }

  /** Enqueues all owners. */
  addAll(objects: Iterable<KubernetesObject>): void {
    for (const object of objects) {
      const pods = this.#podCountOf?.(object) ?? 0;
      if (pods < BATCH.podsMin) this.#queue.add(keyOf(object));
      else this.#queue.addAfter(BATCH_END + keyOf(object), Math.min(pods / BATCH.podsPerMs, BATCH.msMax));
    }
  }

  stop(): Promise<void> {
    return this.#queue.stop();
  }
}
