/**
 * For controllers with few, interdependent objects: any change to the watched resources starts one pass over
 * all of them, and a burst of changes starts only one.
 */

import { WorkQueue } from "@quorate/client/work-queue";
import { ObjectInformer, type ResourceStore } from "@quorate/registry";
import type { ControllerContext } from "./controller.ts";

/** The only work queue key. */
const ALL = "all";
/** Changes come in bursts, especially at start. */
const BURST_MS = 50;

/** What is watched, and what a pass does. */
export interface OnePassOptions {
  /** Of the controller. */
  readonly name: string;
  readonly stores: readonly ResourceStore[];
  /** Retried if it rejects. */
  readonly sync: () => Promise<undefined>;
  /** Logged where a pass fails. */
  readonly failure: string;
}

/** Watches the resources and runs the passes. */
export class OnePass {
  readonly #queue: WorkQueue;
  readonly #followers: readonly ObjectInformer[];

  constructor(context: ControllerContext, { name, stores, sync, failure }: OnePassOptions) {
    const { clock, log } = context;
    const queue = new WorkQueue({
      metrics: context.queueMetrics?.(name),
      clock,
      concurrency: 1,
      run: sync,
      failed: (_key, why) => log("warn", failure, { why }),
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
}
