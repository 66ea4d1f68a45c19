/**
 * Compacts the store's history as kube-apiserver does: what was the newest revision one interval ago is the
 * oldest kept, so that a revision is kept between one and two intervals. All API servers of a store,
 * kube-apiservers too, coordinate through one key, whose version counts the intervals: the first to write it
 * compacts.
 *
 * Deviation: kube-apiserver learns the key's version and the revision in its first interval, and compacts
 * after the second. A member reads both at its start, since its next start takes longer with more history.
 */

import type { Log } from "@quorate/base";
import { type Clock, hasCode, messageOf, type Timer } from "@quorate/base";
import type { Kv, Revision } from "@quorate/mvcc";

/** kube-apiserver's key, which is outside of its prefix. */
const KEY = Buffer.from("compact_rev_key");

/** What it needs. */
export interface StoreCompactorOptions {
  readonly kv: Kv;
  readonly clock: Clock;
  readonly log: Log;
  readonly intervalMs: number;
  /** Compactions are skipped while it returns true. */
  readonly isPaused?: () => boolean;
}

/** Runs from construction until `stop`. */
export class StoreCompactor {
  readonly #options: StoreCompactorOptions;
  #timer: Timer | undefined;
  #isStopped = false;
  #round = 0;
  #revision: Revision = 0;

  constructor(options: StoreCompactorOptions) {
    this.#options = options;
    // Without a response, the first turn learns the same.
    void this.#observe()
      .catch(() => {})
      .finally(() => this.#schedule());
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #schedule(): void {
    if (this.#isStopped) return;
    this.#timer = this.#options.clock.setTimer(this.#options.intervalMs, () => {
      void this.#turn().finally(() => this.#schedule());
    });
  }

  async #turn(): Promise<void> {
    const { kv, log, isPaused } = this.#options;
    if (isPaused?.()) return;
    const revision = this.#revision;
    try {
      const isOurs = await this.#agree(revision).catch((error) => this.#goOnWithoutNote(error));
      if (!isOurs || revision === 0) return;
      await kv.compact({ revision });
      log("info", "the store's history is compacted", { revision });
    } catch (error) {
      // Another server has already compacted.
      if (hasCode(error, "COMPACTED") || this.#isStopped) return;
      log("warn", "the store's history can't be compacted", { revision, why: messageOf(error) });
    }
  }

  /**
   * Over quota the key can't be written, and compaction is the remedy: every server compacts without
   * coordinating.
   */
  async #goOnWithoutNote(error: unknown): Promise<boolean> {
    if (!hasCode(error, "NO_SPACE")) throw error;
    await this.#observe();
    return true;
  }

  /** Records the round and the newest revision for the next turn. */
  async #observe(): Promise<void> {
    const found = await this.#options.kv.range({ key: KEY });
    this.#revision = found.header.revision;
    this.#round = found.kvs[0]?.version ?? 0;
  }

  /** Whether this server compacts in this round; records the round and the newest revision for the next. */
  async #agree(revision: Revision): Promise<boolean> {
    const response = await this.#options.kv.txn({
      compare: [{ key: KEY, target: "version", version: this.#round, result: "equal" }],
      success: [{ op: "put", request: { key: KEY, value: Buffer.from(String(revision)) } }],
      failure: [{ op: "range", request: { key: KEY } }],
    });
    this.#revision = response.header.revision;
    if (response.succeeded) {
      this.#round++;
      return true;
    }
    const [found] = response.responses;
    this.#round = found?.op === "range" ? (found.response.kvs[0]?.version ?? 0) : 0;
    return false;
  }
}
