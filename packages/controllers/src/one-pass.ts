/**
 * For controllers with few, interdependent objects: any change to the watched resources starts one pass over
 * all of them, and a burst of changes starts only one. Each object then has a work queue key of its own, so
 * that one whose write fails or stalls holds up neither the others nor the next pass.
 */

import { WorkQueue } from "@quorate/client/work-queue";
import { ObjectInformer, type ResourceStore } from "@quorate/registry";
import type { ControllerContext } from "./controller.ts";

/** The work queue key of a pass; no object has this name. */
const ALL = "/all";
const CONCURRENCY = 5;
/** Changes come in bursts, especially at start. */
const BURST_MS = 50;

/** What is left to do after a pass, by object name. Each is retried until the next pass replaces it. */
export type ObjectSyncs = Map<string, () => Promise<void>>;

/** What is watched, and what a pass does. */
export interface OnePassOptions {
  /** Of the controller. */
  readonly name: string;
  readonly stores: readonly ResourceStore[];
  /** Retried if it rejects. */
  readonly pass: () => Promise<ObjectSyncs>;
  /** Logged where a pass or the sync of an object fails. */
  readonly failure: string;
}

/** Watches the resources and runs the passes. */
export class OnePass {
  readonly #queue: WorkQueue;
  readonly #followers: readonly ObjectInformer[];
  #syncs: ObjectSyncs = new Map();

  constructor(context: ControllerContext, { name, stores, pass, failure }: OnePassOptions) {
    const { clock, log } = context;
    const queue = new WorkQueue({
      metrics: context.queueMetrics?.(name),
      clock,
      concurrency: CONCURRENCY,
      run: (key) => (key === ALL ? this.#runPass(pass) : this.#sync(key)),
      failed: (key, why) => log("warn", failure, key === ALL ? { why } : { name: key, why }),
    });
    this.#queue = queue;
    const due = () => queue.addAfter(ALL, BURST_MS);
    this.#followers = stores.map(
      (store) => new ObjectInformer({ store, clock, log }, { seen: due, gone: due, restarted: due }),
    );
  }

  start(): void {
    for (const follower of this.#followers) follower.start();
  }

  async stop(): Promise<void> {
    for (const follower of this.#followers) follower.stop();
    await this.#queue.stop();
  }

  async #runPass(pass: OnePassOptions["pass"]): Promise<undefined> {
    this.#syncs = await pass();
    for (const name of this.#syncs.keys()) this.#queue.add(name);
  }

  async #sync(name: string): Promise<undefined> {
    const syncs = this.#syncs;
    await syncs.get(name)?.();
    syncs.delete(name);
  }
}
