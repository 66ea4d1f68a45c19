/**
 * Tracks the store's compacted revision for reads. The cache may hold a state for longer, but a client that
 * continues an old list must eventually get a 410 from any member, as from kube-apiserver. The store is
 * probed at most every 15 s, which is kube-apiserver's interval.
 */
import { type Clock, hasCode } from "@quorate/base";
import type { Kv } from "@quorate/mvcc";

const TRUSTED_MS = 15_000;

/** The revisions that one store still has. */
export class CompactionProbe {
  readonly #kv: Kv;
  readonly #clock: Clock;
  /** Any key does: what counts is whether the revision can be read. */
  readonly #key: Uint8Array;
  /** The store had this revision at the last probe. */
  #heldFrom = Number.POSITIVE_INFINITY;
  #probedMs = 0;
  /** Revisions up to here are compacted. */
  #goneTo = 0;

  constructor(kv: Kv, clock: Clock, key: string) {
    this.#kv = kv;
    this.#clock = clock;
    this.#key = Buffer.from(key);
  }

  /** Whether a past revision can be read; true if the store is unreachable. */
  async holds(revision: number): Promise<boolean> {
    if (revision <= this.#goneTo) return false;
    const now = this.#clock.now();
    if (revision >= this.#heldFrom && now - this.#probedMs < TRUSTED_MS) return true;
    try {
      await this.#kv.range({ key: this.#key, revision, limit: 1, keysOnly: true, serializable: true });
    } catch (error) {
      if (!hasCode(error, "COMPACTED")) return true;
      this.#goneTo = Math.max(this.#goneTo, revision);
      return false;
    }
    this.#heldFrom = revision;
    this.#probedMs = now;
    return true;
  }
}
