/** The EtcdBackend of a replica in the same thread: the etcd API calls it directly. */

import { etcdSnapshot } from "@quorate/backup/etcd-snapshot";
import { ETCD_DEFAULTS } from "@quorate/base";
import type { EtcdBackend } from "@quorate/etcd-api";
import { checkTxn, type RequestLimits } from "@quorate/mvcc";
import { ClusterMembership, type Replica, ReplicaKv } from "@quorate/replica";
import { logMetrics } from "../metrics/store-metrics.ts";

/** Limits that the cluster enforces. */
export interface BackendLimits extends RequestLimits {
  /** --max-learners */
  readonly learnersMax: number;
}

/** The backend of `replica`; closing it is closing the replica. */
export function replicaBackend(replica: Replica, limits: BackendLimits): EtcdBackend {
  const kv = new ReplicaKv(replica, limits);
  return {
    kv,
    checkTxn: (request) => checkTxn(request, limits),
    membership: new ClusterMembership(replica, limits),
    store: () => replica.store,
    propose: (command, options) => replica.propose(command, options),
    hasLeader: () => replica.leader !== 0n,
    leaderlessMs: () => replica.leaderlessMs,
    isLeader: () => replica.leader === replica.id,
    isLearner: () => replica.state.membership.isLearner(replica.id),
    snapshot: (version, signal) =>
      replica.withWrittenState(({ store }) => etcdSnapshot(store.freeze(signal), version)),
    metrics: () => logMetrics(replica.status()),
    dbSize: async () => ({
      bytes: await replica.state.disk.sizeBytes(),
      quotaBytes: replica.options.quotaBytes || ETCD_DEFAULTS.quotaBytes,
    }),
  };
}
