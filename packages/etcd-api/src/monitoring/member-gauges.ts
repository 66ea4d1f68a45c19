/** Gauges of the member itself, read on each scrape. */

import type { Labels } from "@quorate/metrics";
import type { MetricsRegistry } from "@quorate/metrics/registry";
import { clusterVersion, minorOf, VERSION } from "../cluster/etcd-version.ts";
import type { EtcdBackend } from "../etcd-backend.ts";

const ALL = Uint8Array.of(0);

/** The etcd API server's own counters. */
export interface ApiCounts {
  readonly watchStreams: number;
  readonly watches: number;
  readonly eventsSent: number;
  readonly pendingEvents: number;
  /** Bytes of gRPC connections. */
  readonly receivedBytes: number;
  readonly sentBytes: number;
  /** Successful and failed /health responses. */
  readonly healthy: number;
  readonly unhealthy: number;
}

/** Adds the gauges of a member to a registry. */
export function addMemberGauges(
  registry: MetricsRegistry,
  backend: EtcdBackend,
  counts: () => ApiCounts,
): void {
  const gauge = (name: string, help: string, read: () => number | Promise<number>) =>
    registry.collect({ name, help, type: "gauge" }, async () => [{ value: await read() }]);
  const counter = (name: string, help: string, read: () => number) =>
    registry.collect({ name, help, type: "counter" }, () => [{ value: read() }]);
  const store = () => backend.store();
  gauge("etcd_server_has_leader", "Whether a leader is known.", () => Number(backend.hasLeader()));
  gauge("etcd_server_is_leader", "Whether this member is the leader.", () => Number(backend.isLeader()));
  gauge("etcd_server_is_learner", "Whether this member is a learner.", () => Number(backend.isLearner()));
  gauge("etcd_server_proposals_applied_total", "Log entries applied.", () => store().appliedIndex);
  gauge("etcd_debugging_mvcc_keys_total", "Keys.", () => liveKeys(backend));
  gauge("etcd_debugging_mvcc_current_revision", "The current revision.", () => store().revision);
  gauge("etcd_debugging_mvcc_compact_revision", "The compacted revision.", () => store().compactRevision);
  counter(
    "etcd_network_client_grpc_received_bytes_total",
    "Bytes from clients.",
    () => counts().receivedBytes,
  );
  counter("etcd_network_client_grpc_sent_bytes_total", "Bytes to clients.", () => counts().sentBytes);
  counter("etcd_server_health_success", "Successful health checks.", () => counts().healthy);
  counter("etcd_server_health_failures", "Failed health checks.", () => counts().unhealthy);
  gauge("etcd_debugging_mvcc_watcher_total", "Open watches.", () => counts().watches);
  gauge("etcd_debugging_mvcc_watch_stream_total", "Watch streams.", () => counts().watchStreams);
  gauge("etcd_debugging_mvcc_slow_watcher_total", "Unsynced watches.", () => store().watches.behind);
  gauge("etcd_debugging_auth_revision", "The auth revision.", () => store().auth.revision);
  gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes of keys and values.", () => store().valueBytes);
  gauge("etcd_mvcc_db_total_size_in_bytes", "Bytes of the state on disk.", async () => {
    return (await backend.dbSize()).bytes;
  });
  gauge("etcd_server_quota_backend_bytes", "The storage quota in bytes.", async () => {
    return (await backend.dbSize()).quotaBytes;
  });
  counter("etcd_mvcc_put_total", "Keys written, in transactions too.", () => store().counts.puts);
  counter("etcd_mvcc_delete_total", "Keys deleted.", () => store().counts.deletes);
  gauge("etcd_debugging_mvcc_total_put_size_in_bytes", "Keys and values put.", () => store().counts.putBytes);
  counter(
    "etcd_debugging_mvcc_db_compaction_keys_total",
    "Revisions of keys that compactions dropped.",
    () => store().counts.compactedRecords,
  );
  counter("etcd_debugging_mvcc_events_total", "Events sent to watchers.", () => counts().eventsSent);
  gauge(
    "etcd_debugging_mvcc_pending_events_total",
    "Events pending for watchers.",
    () => counts().pendingEvents,
  );
  const ones = (name: string, help: string, read: () => Labels[]) =>
    registry.collect({ name, help, type: "gauge" }, () => read().map((labels) => ({ labels, value: 1 })));
  ones("etcd_debugging_server_alarms", "Active alarms.", () => [...store().alarms].map(alarmLabels));
  ones("etcd_server_version", "The version.", () => [{ server_version: VERSION }]);
  ones("etcd_cluster_version", "The cluster's version.", () => [
    { cluster_version: minorOf(clusterVersion(store())) },
  ]);
  const id = store().header().memberId.toString(16);
  ones("etcd_server_id", "The member's id.", () => [{ server_id: id }]);
}

/** Live keys, without deleted ones that only have a history. */
function liveKeys(backend: EtcdBackend): number {
  return backend.store().range({ key: ALL, rangeEnd: ALL, countOnly: true }).count;
}

function alarmLabels(alarm: string): Labels {
  const [type, member] = alarm.split("/");
  return { server_id: BigInt(member!).toString(16), alarm_type: type === "corrupt" ? "CORRUPT" : "NOSPACE" };
}
