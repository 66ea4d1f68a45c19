/**
 * Batches the node lease renewals of a large cluster. They are most of its requests, and arrive one by one:
 * each would wake three threads, meet cold CPU caches, and have a log sync and a Raft round of its own. A
 * kubelet allows a renewal ten seconds, and nothing waits for its response.
 *
 * Only periodic renewals wait, and only while others are frequent. So a small cluster, and a client that
 * renews many leases over one connection or in a loop, are served at once.
 *
 * Deviation: a full batch takes one APF seat. With a seat each, `node-high` admits fewer renewals than 5,000
 * nodes send once a write takes 200 ms, as on an overloaded member or a slow disk, and nodes turn NotReady.
 */
import type { Clock, Timer } from "@quorate/base";
import type { Exchange } from "../exchange.ts";
import type { RequestInfo } from "../request/request-info.ts";
import { STAGE } from "../timing/stage-times.ts";
import type { Filter } from "./filter.ts";

/** Bound: how long a renewal waits, and how many do. */
const BATCH = { ms: 25, sizeMax: 16 } as const;
/** Half of a kubelet's default period. */
const PERIOD_MS_MIN = 5_000;

interface Batch extends PromiseWithResolvers<void> {
  readonly timer: Timer;
  size: number;
}

function isNodeLeaseRenewal({ verb, group, resource, namespace }: RequestInfo): boolean {
  const isLease = resource === "leases" && group === "coordination.k8s.io";
  return verb === "update" && isLease && namespace === "kube-node-lease";
}

/** Lets the renewals of a batch go on together. Their wait counts as time in a queue. */
export class LeaseBatchFilter implements Filter {
  readonly #clock: Clock;
  /** By connection. */
  readonly #renewedMs = new WeakMap<object, number>();
  #lastMs = Number.NEGATIVE_INFINITY;
  #batch: Batch | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  apply(exchange: Exchange): Promise<void> | undefined {
    const { info, request, timing } = exchange;
    if (!isNodeLeaseRenewal(info)) return undefined;
    const nowMs = this.#clock.now();
    const renewedMs = this.#renewedMs.get(request.socket);
    const isRepeated = renewedMs !== undefined && nowMs - renewedMs < PERIOD_MS_MIN;
    const isFrequent = nowMs - this.#lastMs < BATCH.ms;
    this.#renewedMs.set(request.socket, nowMs);
    this.#lastMs = nowMs;
    if (isRepeated || !isFrequent) return undefined;
    exchange.seatPart = 1 / BATCH.sizeMax;
    // A kubelet that has just reconnected is late already.
    if (renewedMs === undefined) return undefined;
    timing.enter(STAGE.queue);
    const batch = this.#batch ?? this.#begin();
    if (++batch.size === BATCH.sizeMax) this.#release();
    return batch.promise;
  }

  #begin(): Batch {
    const timer = this.#clock.setTimer(BATCH.ms, () => this.#release());
    this.#batch = { ...Promise.withResolvers<void>(), timer, size: 0 };
    return this.#batch;
  }

  #release(): void {
    this.#batch?.timer.cancel();
    this.#batch?.resolve();
    this.#batch = undefined;
  }
}
