/**
 * Changes that the ring no longer holds, read from the store's history: a watch from the past that is
 * cancelled as soon as a piece is full.
 */
import { CodedError, prefixEnd } from "@quorate/base";
import type { Change, KeyValue, Kv, Watch } from "@quorate/mvcc";
import { CacheEvent } from "./cache-event.ts";
import type { CachedObject } from "./cached-object.ts";
import { HistoryPiece } from "./history-piece.ts";
import type { ResourceCache } from "./resource-cache.ts";

/** Bound: a piece ends with the batch that reaches one of these. */
const PIECE_CHANGES = 1_000;
const PIECE_BYTES = 4 << 20;

/**
 * The changes after `since`, up to `until` at most. Rejects with what ends the watch, COMPACTED if they are
 * compacted.
 */
export function readHistory(
  kv: Kv,
  cache: ResourceCache,
  since: number,
  until: number,
): Promise<HistoryPiece> {
  return new Promise((resolve, reject) => {
    const piece = new PieceBuilder(cache);
    let reached = since;
    let isDone = false;
    const watch: Watch = kv.watch(
      {
        key: Buffer.from(cache.prefix),
        rangeEnd: prefixEnd(Buffer.from(cache.prefix)),
        startRevision: since + 1,
        prevKv: true,
        bytesMax: PIECE_BYTES,
      },
      {
        batch: ({ changes, revision }) => {
          if (isDone) return;
          const lacking = changes.find(lacksPrevious);
          if (!lacking) for (const change of changes) if (change.kv.modRevision <= until) piece.add(change);
          reached = Math.max(reached, Math.min(revision, until));
          if (!lacking && changes.length > 0 && revision < until && !piece.isFull) return;
          isDone = true;
          watch.cancel();
          if (lacking) reject(compactedAt(lacking.kv.modRevision));
          else resolve(piece.finish(since, reached));
        },
        closed: (error) => {
          if (isDone) return;
          isDone = true;
          if (!error && reached > since) resolve(piece.finish(since, reached));
          else reject(error ?? new Error("the store ended the watch"));
        },
      },
    );
    // An empty batch says that the watch is caught up.
    watch.requestProgress();
  });
}

/** The store still delivers the change at its compact revision, but not the state before it. */
function lacksPrevious({ type, kv, prevKv }: Change): boolean {
  return !prevKv && (type === "delete" || kv.createRevision !== kv.modRevision);
}

function compactedAt(compactRevision: number): Error {
  const message = `the state before revision ${compactRevision} has been compacted`;
  return new CodedError("COMPACTED", message, { details: { compactRevision } });
}

class PieceBuilder {
  readonly #cache: ResourceCache;
  readonly #events: CacheEvent[] = [];
  /** The newest state of each key, which the key's next event shares. */
  readonly #newest = new Map<string, CachedObject | undefined>();
  #readBytes = 0;

  constructor(cache: ResourceCache) {
    this.#cache = cache;
  }

  get isFull(): boolean {
    return this.#events.length >= PIECE_CHANGES || this.#readBytes >= PIECE_BYTES;
  }

  add({ type, kv, prevKv }: Change): void {
    const key = this.#cache.keyOf(kv.key);
    const previous = prevKv && (this.#newest.get(key) ?? this.#objectOf(key, prevKv));
    const object = type === "put" ? this.#objectOf(key, kv) : undefined;
    this.#newest.set(key, object);
    this.#events.push(new CacheEvent(kv.modRevision, key, object, previous, 0));
    this.#readBytes += kv.value.length + (prevKv?.value.length ?? 0);
  }

  finish(since: number, revision: number): HistoryPiece {
    return new HistoryPiece(since, revision, this.#events, this.#readBytes);
  }

  #objectOf(key: string, { modRevision, value }: KeyValue): CachedObject {
    return this.#cache.known(key, modRevision, value);
  }
}
