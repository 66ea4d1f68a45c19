/** Peer traffic counters for the metrics. */
import { Distribution } from "@quorate/metrics";
import type { MemberId } from "@quorate/raft";
import { type DurationSummary, summaryOf } from "../upkeep/duration-summary.ts";

/** The counters for one peer, since the start. */
export interface PeerTrafficCounts {
  readonly id: MemberId;
  readonly isConnected: boolean;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** Batches of messages that were dropped, since there was no connection or it was too far behind. */
  readonly sendFailures: number;
  /** Connections to it that broke. */
  readonly disconnects: number;
  readonly roundTrips: DurationSummary;
}

type Counted = Exclude<keyof PeerTrafficCounts, "id" | "isConnected" | "roundTrips">;
type Sums = { -readonly [K in Counted]: number } & { readonly roundTrips: Distribution };

/** etcd's buckets of `peer_round_trip_time_seconds`. */
const ROUND_TRIP_BUCKETS_MS = Array.from({ length: 16 }, (_, i) => 0.1 * 2 ** i);

/** Counts by member; those of one that was removed go on where it comes back. */
export class PeerTraffic {
  readonly #sums = new Map<MemberId, Sums>();
  readonly #newestRoundTrips = new Map<MemberId, number>();

  sent(to: MemberId, bytes: number): void {
    this.#of(to).sentBytes += bytes;
  }

  received(from: MemberId, bytes: number): void {
    this.#of(from).receivedBytes += bytes;
  }

  failed(to: MemberId): void {
    this.#of(to).sendFailures++;
  }

  disconnected(from: MemberId): void {
    this.#of(from).disconnects++;
  }

  roundTrip(to: MemberId, ms: number): void {
    this.#of(to).roundTrips.observe(ms);
    this.#newestRoundTrips.set(to, ms);
  }

  newestRoundTripMs(to: MemberId): number {
    return this.#newestRoundTrips.get(to) ?? 0;
  }

  /** The counts of a member. */
  counts(id: MemberId, isConnected: boolean): PeerTrafficCounts {
    const sums = this.#of(id);
    return { ...sums, id, isConnected, roundTrips: summaryOf(sums.roundTrips) };
  }

  #of(id: MemberId): Sums {
    let sums = this.#sums.get(id);
    if (!sums) {
      const roundTrips = new Distribution(ROUND_TRIP_BUCKETS_MS);
      sums = { sentBytes: 0, receivedBytes: 0, sendFailures: 0, disconnects: 0, roundTrips };
      this.#sums.set(id, sums);
    }
    return sums;
  }
}
