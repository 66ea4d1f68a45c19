/** What the metrics tell of the member itself: read when they are scraped. */
import { Counter, Gauge, type Registry } from "prom-client";
import { clusterVersion, minorOf, VERSION } from "../cluster/etcd-version.ts";
import type { EtcdBackend } from "../etcd-backend.ts";

const ALL = Uint8Array.of(0);

/** What a surface counts besides what it reads from the member. */
export interface ApiCounts {
  readonly watchStreams: number;
  readonly watches: number;
  readonly eventsSent: number;
  readonly pendingEvents: number;
  /** Bytes of gRPC connections. */
  readonly receivedBytes: number;
  readonly sentBytes: number;
  /** Answers of /health, good and bad ones. */
  readonly healthy: number;
  readonly unhealthy: number;
}

/** Adds the gauges of a member to a registry. */
export function addMemberGauges(registry: Registry, backend: EtcdBackend, counts: () => ApiCounts): void {
  const registers = [registry];
  const gauge = (name: string, help: string, read: () => number | Promise<number>) =>
    new Gauge({
      name,
      help,
      registers,
      async collect() {
        this.set(await read());
      },
    });
  const counter = (name: string, help: string, read: () => number) =>
    new Counter({
      name,
      help,
      registers,
      collect() {
        this.reset();
        this.inc(read());
      },
    });
  const store = () => backend.store();
  gauge("etcd_server_has_leader", "Whether a leader is known.", () => Number(backend.hasLeader()));
  gauge("etcd_server_is_leader", "Whether this member leads.", () => Number(backend.isLeader()));
  gauge("etcd_server_is_learner", "Whether this member is a learner.", () => Number(backend.isLearner()));
  gauge("etcd_server_proposals_applied_total", "Log entries applied.", () => store().appliedIndex);
  gauge("etcd_debugging_mvcc_keys_total", "Keys.", () => liveKeys(backend));
  gauge("etcd_debugging_mvcc_current_revision", "The newest revision.", () => store().revision);
  gauge("etcd_debugging_mvcc_compact_revision", "The compacted revision.", () => store().compactRevision);
  counter("etcd_network_client_grpc_received_bytes_total", "Bytes of clients.", () => counts().receivedBytes);
  counter("etcd_network_client_grpc_sent_bytes_total", "Bytes to clients.", () => counts().sentBytes);
  counter("etcd_server_health_success", "Successful health checks.", () => counts().healthy);
  counter("etcd_server_health_failures", "Failed health checks.", () => counts().unhealthy);
  gauge("etcd_debugging_mvcc_watcher_total", "Watches on this surface.", () => counts().watches);
  gauge("etcd_debugging_mvcc_watch_stream_total", "Watch streams.", () => counts().watchStreams);
  gauge("etcd_debugging_mvcc_slow_watcher_total", "Watches behind.", () => store().watches.behind);
  gauge("etcd_debugging_auth_revision", "The auth revision.", () => store().auth.revision);
  gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes of keys and values.", () => store().valueBytes);
  gauge("etcd_mvcc_db_total_size_in_bytes", "Bytes of the state on disk.", async () => {
    return (await backend.dbSize()).bytes;
  });
  gauge("etcd_server_quota_backend_bytes", "Bytes that the state may take.", async () => {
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
  gauge("etcd_debugging_mvcc_pending_events_total", "Events that wait.", () => counts().pendingEvents);
  addAlarms(registry, backend);
  addVersions(registry, backend);
}

/** Keys that are there: without those that only have a history. */
function liveKeys(backend: EtcdBackend): number {
  return backend.store().range({ key: ALL, rangeEnd: ALL, countOnly: true }).count;
}

function addAlarms(registry: Registry, backend: EtcdBackend): void {
  new Gauge({
    name: "etcd_debugging_server_alarms",
    help: "Alarms that stand.",
    registers: [registry],
    labelNames: ["server_id", "alarm_type"],
    collect() {
      this.reset();
      for (const alarm of backend.store().alarms) {
        const [type, member] = alarm.split("/");
        this.labels(BigInt(member!).toString(16), type === "corrupt" ? "CORRUPT" : "NOSPACE").set(1);
      }
    },
  });
}

function addVersions(registry: Registry, backend: EtcdBackend): void {
  const one = (name: string, help: string, label: string, value: string) =>
    new Gauge({ name, help, labelNames: [label], registers: [registry] }).labels(value).set(1);
  one("etcd_server_version", "The version.", "server_version", VERSION);
  new Gauge({
    name: "etcd_cluster_version",
    help: "The cluster's version.",
    labelNames: ["cluster_version"],
    registers: [registry],
    collect() {
      this.reset();
      this.labels(minorOf(clusterVersion(backend.store()))).set(1);
    },
  });
  const id = backend.store().header().memberId.toString(16);
  one("etcd_server_id", "The member's id.", "server_id", id);
}
