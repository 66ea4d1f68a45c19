/**
 * Shares the memory for pending writes among the connections of a thread. An event waits in its streams as
 * one buffer for all watchers, but its frames are a copy for each: a megabyte for 5,000 kubelets behind a
 * slower network would take 5 GB.
 *
 *   up to 16 connections with pending writes -> 1 MiB each; 100 -> 164 KiB; 540 or more -> 30 KiB
 */

const BUDGET_BYTES = 16 << 20;
/** Larger writes are no faster. */
const SHARE_BYTES_MAX = 1 << 20;
/** With the frames' headers this fits a pooled block of 32 KiB, and two TLS records. */
export const SHARE_BYTES_MIN = 31_000;

/** Counts the connections that have at least SHARE_BYTES_MIN pending. */
export class WriteBudget {
  #connections = 0;
  #shareBytes = SHARE_BYTES_MAX;

  /** How much one connection may buffer now. */
  get shareBytes(): number {
    return this.#shareBytes;
  }

  acquire(): void {
    this.#divideAmong(this.#connections + 1);
  }

  release(): void {
    this.#divideAmong(this.#connections - 1);
  }

  #divideAmong(connections: number): void {
    this.#connections = connections;
    const even = Math.floor(BUDGET_BYTES / Math.max(1, connections));
    this.#shareBytes = Math.max(SHARE_BYTES_MIN, Math.min(even, SHARE_BYTES_MAX));
  }
}
