/**
 * Batches the node lease renewals of a large cluster. They are most of its requests, and arrive one by one:
 * each would wake three threads, meet cold CPU caches, and have a log sync and a Raft round of its own. A
 * kubelet allows a renewal ten seconds, and nothing waits for its response.
 *
 * Only periodic renewals wait, and only while others are frequent. So a small cluster, and a client that
 * renews many leases over one connection or in a loop, are served at once.
 */
import { type Clock, SystemClock, type Timer } from "@quorate/base";
import type { RequestStream } from "@quorate/http2";

const NODE_LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/";
/** Bound: how long a renewal waits, and how many do. */
const BATCH = { ms: 25, sizeMax: 16 } as const;
/** Half of a kubelet's default period. */
const PERIOD_MS_MIN = 5_000;

type Serve = (request: RequestStream) => void;

/** Passes every request to `serve`, which must not throw; a delayed one may be cancelled by then. */
export function batchLeaseRenewals(serve: Serve, clock: Clock = new SystemClock()): Serve {
  const renewedMs = new WeakMap<object, number>();
  const batch: RequestStream[] = [];
  let lastMs = Number.NEGATIVE_INFINITY;
  let timer: Timer | undefined;
  const flush = (): void => {
    timer?.cancel();
    for (const request of batch.splice(0)) serve(request);
  };
  return (request) => {
    if (request.method !== "PUT" || !request.url.startsWith(NODE_LEASES)) return serve(request);
    const nowMs = clock.now();
    const isPeriodic = nowMs - (renewedMs.get(request.socket) ?? nowMs) >= PERIOD_MS_MIN;
    const isFrequent = nowMs - lastMs < BATCH.ms;
    renewedMs.set(request.socket, nowMs);
    lastMs = nowMs;
    if (!isPeriodic || !isFrequent) serve(request);
    else if (batch.push(request) === BATCH.sizeMax) flush();
    else if (batch.length === 1) timer = clock.setTimer(BATCH.ms, flush);
  };
}
