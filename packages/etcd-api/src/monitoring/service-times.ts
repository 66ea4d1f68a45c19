/** Latency histograms of the etcd services, with etcd's buckets. */

import { type Distribution, type Family, histogramFamily } from "@quorate/metrics";
import { durations } from "./durations.ts";

const SEND_LOOP = "etcd_debugging_server_watch_send_loop";

/** Fed by the services, read by /metrics. */
export class ServiceTimes {
  readonly range = durations(0.0001, 20);
  readonly failedRange = durations(0.0001, 20);
  readonly hash = durations(0.01, 15);
  readonly hashKv = durations(0.01, 15);
  readonly snapshot = durations(0.01, 17);
  readonly watchEvents = durations();
  readonly watchEvent = durations();
  readonly watchControl = durations();
  readonly watchProgress = durations();
  /** Events that watches have sent, and the messages that they were in. */
  eventsSent = 0;
  eventMessages = 0;

  families(): Family[] {
    const histogram = (name: string, help: string, of: Distribution) =>
      histogramFamily(name, help, [[{}, of]]);
    return [
      histogramFamily(
        "etcd_server_range_duration_seconds",
        "Time to read and encode a range or a chunk of one.",
        [
          [{ success: "true" }, this.range],
          [{ success: "false" }, this.failedRange],
        ],
      ),
      histogram("etcd_mvcc_hash_duration_seconds", "Time to hash the state.", this.hash),
      histogram("etcd_mvcc_hash_rev_duration_seconds", "Time to hash the state at a revision.", this.hashKv),
      histogram(
        "etcd_disk_backend_snapshot_duration_seconds",
        "Time to send a backup to a client.",
        this.snapshot,
      ),
      histogram(
        `${SEND_LOOP}_watch_stream_duration_seconds`,
        "Time to send a message of events, sampled.",
        this.watchEvents,
      ),
      histogram(
        `${SEND_LOOP}_watch_stream_duration_per_event_seconds`,
        "Send time per event, sampled.",
        this.watchEvent,
      ),
      histogram(
        `${SEND_LOOP}_control_stream_duration_seconds`,
        "Time to send a watch control response.",
        this.watchControl,
      ),
      histogram(
        `${SEND_LOOP}_progress_duration_seconds`,
        "Time to send a progress notification.",
        this.watchProgress,
      ),
    ];
  }
}
