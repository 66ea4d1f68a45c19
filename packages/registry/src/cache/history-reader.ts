/**
 * Reads a resource's history for all its watchers that are behind the ring, one piece at a time. The reads
 * sweep from old revisions to new ones, and each serves every watcher that waits within it: thousands of
 * watchers cost the store what one does.
 */
import { type Clock, hasCode } from "@quorate/base";
import type { Kv } from "@quorate/mvcc";
import { timeSliced } from "../time-slice.ts";
import type { ChangeFeed } from "./change-feed.ts";
import type { HistoryPiece } from "./history-piece.ts";
import { readHistory } from "./read-history.ts";
import type { ResourceCache } from "./resource-cache.ts";

interface Waiter {
  readonly revision: number;
  readonly resolve: (piece: HistoryPiece) => void;
  readonly reject: (error: unknown) => void;
}

/** Where a HistoryReader reads. */
export interface HistorySource {
  readonly kv: Kv;
  readonly clock: Clock;
  readonly cache: ResourceCache;
  readonly feed: Pick<ChangeFeed, "revision">;
}

/** One for each key prefix. */
export class HistoryReader {
  readonly #source: HistorySource;
  #waiters: Waiter[] = [];
  #isReading = false;

  constructor(source: HistorySource) {
    this.#source = source;
  }

  /** The piece that follows `revision`, which must be before the feed's. Rejects as `readHistory` does. */
  pieceAfter(revision: number): Promise<HistoryPiece> {
    const { cache, clock } = this.#source;
    const cached = cache.history.find(revision, clock.now());
    if (cached) return Promise.resolve(cached);
    return new Promise((resolve, reject) => {
      this.#waiters.push({ revision, resolve, reject });
      if (!this.#isReading) void this.#sweep();
    });
  }

  async #sweep(): Promise<void> {
    this.#isReading = true;
    for (let position = 0; this.#waiters.length > 0; ) {
      const since = this.#firstWaitingFrom(position) ?? this.#firstWaitingFrom(0)!;
      try {
        const piece = await this.#read(since);
        position = piece.revision;
        const served = this.#take(({ revision }) => piece.follows(revision));
        for await (const waiter of timeSliced(served)) waiter.resolve(piece);
      } catch (error) {
        // Any other error is the store's, and so that of all who wait.
        const servedFrom = hasCode(error, "COMPACTED")
          ? Math.max(since + 1, Number(error.details.compactRevision) - 1 || 0)
          : Number.POSITIVE_INFINITY;
        const failed = this.#take(({ revision }) => revision < servedFrom);
        for await (const waiter of timeSliced(failed)) waiter.reject(error);
      }
    }
    this.#isReading = false;
  }

  /** Safety: a piece never passes the feed's revision, or the ring would repeat its last events. */
  async #read(since: number): Promise<HistoryPiece> {
    const { kv, cache, clock, feed } = this.#source;
    const { history } = cache;
    const piece = await readHistory(kv, cache, since, Math.min(feed.revision, history.nextSince(since)));
    if (piece.revision > since) history.add(piece, cache.bytes, clock.now());
    return piece;
  }

  #firstWaitingFrom(position: number): number | undefined {
    let first: number | undefined;
    for (const { revision } of this.#waiters)
      if (revision >= position && (first === undefined || revision < first)) first = revision;
    return first;
  }

  #take(isWanted: (waiter: Waiter) => boolean): Waiter[] {
    const taken = this.#waiters.filter(isWanted);
    this.#waiters = this.#waiters.filter((waiter) => !isWanted(waiter));
    return taken;
  }
}
