/**
 * The pieces of a resource's history that watchers have read lately. After a restart every kubelet resumes
 * from within the same minute, which the ring no longer has.
 */
import type { HistoryPiece } from "./history-piece.ts";

/** Bound: the pieces take no more bytes than the resource itself, within these limits. */
const BYTES = { min: 32 << 20, max: 128 << 20 } as const;
const PIECES_MAX = 256;

/** Pieces that don't overlap, oldest first. */
export class HistoryCache {
  #pieces: HistoryPiece[] = [];

  /** The piece with which a watcher at `revision` goes on. */
  find(revision: number, nowMs: number): HistoryPiece | undefined {
    const piece = this.#pieces.find((one) => one.follows(revision));
    if (piece) piece.usedMs = nowMs;
    return piece;
  }

  /** Where the first piece after `revision` begins; Infinity if there is none. */
  nextSince(revision: number): number {
    return this.#pieces.find(({ since }) => since > revision)?.since ?? Number.POSITIVE_INFINITY;
  }

  /** Evicts the oldest other pieces: every watcher that needs those needs the newer ones too. */
  add(piece: HistoryPiece, stateBytes: number, nowMs: number): void {
    piece.usedMs = nowMs;
    const others = this.#pieces;
    const bytesMax = Math.min(BYTES.max, Math.max(BYTES.min, stateBytes));
    let bytes = others.reduce((sum, one) => sum + one.bytes, piece.bytes);
    while (others.length >= PIECES_MAX || (others.length > 0 && bytes > bytesMax))
      bytes -= others.shift()!.bytes;
    others.splice(others.findLastIndex(({ since }) => since < piece.since) + 1, 0, piece);
  }

  /** Evicts the pieces that were last used before `sinceMs`. */
  dropUnused(sinceMs: number): void {
    this.#pieces = this.#pieces.filter(({ usedMs }) => usedMs >= sinceMs);
  }
}
