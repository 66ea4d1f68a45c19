/**
 * The controller interface. A controller may be started and stopped many times as leadership changes. It
 * never assumes that it is the only instance: each write has preconditions, so two instances do no harm.
 *
 * Safety: any await may outlast a `stop`, a relist, or an object's deletion and re-creation. So what can't be
 * undone is decided on a caught-up informer or a consistent read, and is written by uid, not by name.
 */
import type { Clock, Log, Random } from "@quorate/base";
import type { WorkQueueMetrics } from "@quorate/client/work-queue";
import type { ObjectStores } from "@quorate/registry";
import type { SchemaRegistry } from "@quorate/schema";

/** The dependencies of controllers. */
export interface ControllerContext {
  readonly stores: ObjectStores;
  readonly schema: SchemaRegistry;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** Returns the metrics of a controller's work queue; absent: there are none. */
  readonly queueMetrics?: (name: string) => WorkQueueMetrics;
}

/** Reconciles objects to their desired state. */
export interface Controller {
  /** As `--controllers` of kube-controller-manager names it. */
  readonly name: string;
  start(): void;
  /** Resolves once no work is in flight. */
  stop(): Promise<void>;
}
