/** The store's numbers for /metrics, under etcd's names, in Prometheus' text form. */

import { EventLoopDelay } from "@quorate/host/event-loop-delay";
import type { Family, Labels } from "@quorate/metrics";
import { familiesText } from "@quorate/metrics/registry";
import type { PeerTrafficCounts, ReplicaStatus, SnapshotCounts } from "@quorate/replica";
import { backupMetrics } from "./backup-metrics.ts";
import { familyOf, histogram, type Row } from "./families.ts";
import { workMetrics } from "./work-metrics.ts";

/** Metrics of the thread that serves the API, which also serves the scrapes. */
const apiThread = new EventLoopDelay();

/** WAL writes, one fsync each, and writes of the applied state. */
function diskMetrics({ logWrite, stateWrite }: ReplicaStatus): Family[] {
  return [
    histogram("etcd_disk_wal_fsync_duration_seconds", "Latency of WAL writes with their fsync.", [
      [{}, logWrite],
    ]),
    histogram("etcd_disk_backend_commit_duration_seconds", "Latency of batch writes to the state.", [
      [{}, stateWrite],
    ]),
  ];
}

function rowsOf(status: ReplicaStatus, delays: readonly number[] = []): readonly Row[] {
  const { id, leader, isLearner, appliedIndex, commitIndex, pendingProposals, dbSizeBytes, revision } =
    status;
  return [
    ["etcd_server_has_leader", "Whether a leader is known.", "gauge", Number(leader !== 0n)],
    ["etcd_server_is_leader", "Whether this member is the leader.", "gauge", Number(leader === id)],
    ["etcd_server_is_learner", "Whether this member is a learner.", "gauge", Number(isLearner)],
    ["etcd_server_proposals_applied_total", "Log entries applied.", "gauge", appliedIndex],
    ["etcd_server_proposals_committed_total", "Log entries committed.", "gauge", commitIndex],
    ["etcd_server_proposals_pending", "Proposals in flight.", "gauge", pendingProposals],
    ["etcd_server_leader_changes_seen_total", "Leader changes seen.", "counter", status.leaderChanges],
    [
      "etcd_server_heartbeat_send_failures_total",
      "Heartbeats that the leader sent too late.",
      "counter",
      status.heartbeatFailures,
    ],
    ["etcd_server_proposals_failed_total", "Proposals that timed out.", "counter", status.failedProposals],
    [
      "etcd_server_read_indexes_failed_total",
      "ReadIndex requests that timed out.",
      "counter",
      status.failedReads,
    ],
    [
      "etcd_server_snapshot_apply_in_progress_total",
      "Whether a snapshot is being installed.",
      "gauge",
      Number(status.isInstalling),
    ],
    ["etcd_disk_wal_write_bytes_total", "Bytes written to the WAL.", "gauge", status.logWrittenBytes],
    [
      "etcd_mvcc_db_total_size_in_bytes",
      "Bytes of keys and values over all retained revisions.",
      "gauge",
      dbSizeBytes,
    ],
    ["etcd_debugging_mvcc_current_revision", "The current revision.", "gauge", revision],
    ["etcd_debugging_mvcc_compact_revision", "The compacted revision.", "gauge", status.compactRevision],
    [
      "quorate_eventloop_delay_p999_seconds",
      "Delay of the API's event loop since the last scrape.",
      "gauge",
      Math.max(apiThread.takeP999(), ...delays),
    ],
    ["quorate_log_entries", "Log entries retained.", "gauge", status.logEntries],
    ["quorate_log_bytes", "Bytes of the retained log.", "gauge", status.logBytes],
    ["quorate_log_memory_bytes", "Bytes of the log kept in memory.", "gauge", status.logMemoryBytes],
  ];
}

/** Peer traffic; absent in a single-member cluster. */
function peerMetrics({ id, peers }: ReplicaStatus): Family[] {
  const local = id.toString(16);
  const block = (
    [name, help, type]: readonly [name: string, help: string, type: "gauge" | "counter"],
    labels: (remote: string) => Labels,
    value: (peer: PeerTrafficCounts) => number,
  ): Family => {
    const values = peers.map((peer) => ({ labels: labels(peer.id.toString(16)), value: value(peer) }));
    return { name, help, type, values };
  };
  const to = (To: string) => ({ To });
  const from = (From: string) => ({ From });
  const both = (Remote: string) => ({ Local: local, Remote });
  return [
    block(
      ["etcd_network_peer_sent_bytes_total", "Bytes of messages to peers.", "counter"],
      to,
      ({ sentBytes }) => sentBytes,
    ),
    block(
      ["etcd_network_peer_received_bytes_total", "Bytes from peers.", "counter"],
      from,
      ({ receivedBytes }) => receivedBytes,
    ),
    block(
      ["etcd_network_peer_sent_failures_total", "Messages that were dropped.", "counter"],
      to,
      ({ sendFailures }) => sendFailures,
    ),
    block(["etcd_network_known_peers", "Members that are known.", "gauge"], both, () => 1),
    block(["etcd_network_active_peers", "Connections to peers.", "gauge"], both, ({ isConnected }) =>
      Number(isConnected),
    ),
    block(
      ["etcd_network_disconnected_peers_total", "Connections to peers that broke.", "counter"],
      both,
      ({ disconnects }) => disconnects,
    ),
    histogram(
      "etcd_network_peer_round_trip_time_seconds",
      "Round-trip time of pings to a peer.",
      peers.map((peer) => [to(peer.id.toString(16)), peer.roundTrips]),
    ),
  ];
}

/** Snapshots to others, and from them into the state. */
function snapshotMetrics({ snapshotsSent, snapshotsReceived }: ReplicaStatus): Family[] {
  const direction = (kind: "send" | "receive", label: "To" | "From", all: readonly SnapshotCounts[]) => {
    const name = `etcd_network_snapshot_${kind}`;
    const labelsOf = ({ id }: SnapshotCounts) => ({ [label]: id.toString(16) });
    const samples = (of: "underWay" | "succeeded" | "failed") =>
      all.map((one) => ({ labels: labelsOf(one), value: one[of] }));
    return [
      {
        name: `${name}_inflights_total`,
        help: "Snapshot transfers in progress.",
        type: "gauge",
        values: samples("underWay"),
      },
      {
        name: `${name}_success`,
        help: "Snapshot transfers that succeeded.",
        type: "counter",
        values: samples("succeeded"),
      },
      {
        name: `${name}_failures`,
        help: "Snapshot transfers that failed.",
        type: "counter",
        values: samples("failed"),
      },
      histogram(
        `${name}_total_duration_seconds`,
        "Duration of snapshot transfers.",
        all.map((one) => [labelsOf(one), one.durations]),
      ),
    ] satisfies Family[];
  };
  return [...direction("send", "To", snapshotsSent), ...direction("receive", "From", snapshotsReceived)];
}

/** Families without a series are left out. */
function familiesOf(rows: readonly Row[], status: ReplicaStatus): Family[] {
  const others = [peerMetrics, snapshotMetrics, diskMetrics, workMetrics, backupMetrics].flatMap((of) =>
    of(status),
  );
  return [...rows.map(familyOf), ...others].filter(({ values }) => values.length > 0);
}

/** The text, one block a metric. `delays` are those of other processes that serve the API, in seconds. */
export function storeMetrics(status: ReplicaStatus, delays: readonly number[] = []): Promise<string> {
  return familiesText(familiesOf(rowsOf(status, delays), status));
}

/** The subset that the etcd API can't read from the member itself. */
export function logMetrics(status: ReplicaStatus): Family[] {
  const unseen = new Set([
    ...["etcd_server_proposals_committed_total", "etcd_server_proposals_pending"],
    ...["etcd_server_proposals_failed_total", "etcd_server_read_indexes_failed_total"],
    ...["etcd_server_snapshot_apply_in_progress_total", "etcd_disk_wal_write_bytes_total"],
    ...["etcd_server_leader_changes_seen_total", "etcd_server_heartbeat_send_failures_total"],
    ...["quorate_log_entries", "quorate_log_bytes", "quorate_log_memory_bytes"],
  ]);
  const rows = rowsOf(status).filter(([name]) => unseen.has(name));
  return familiesOf(rows, status);
}
