/**
 * Bounds the memory that Node's TLS keeps for writing. It encrypts each write into one buffer and frees that
 * only with the connection: 5,000 kubelets that have each listed their pods once would hold a gigabyte.
 * Large writes that wait behind another one are not joined either: Node would copy them into fresh memory.
 *
 * Bound: writes may grow these buffers to KEPT_BYTES_MAX in this thread. Beyond that a connection writes one
 * TLS record at a time, unless it sends so much that it may use one of the RESERVES.
 */
import type { Socket } from "node:net";

/** With its overhead this fits the buffer that every connection has. */
export const RECORD_BYTES = 16_000;
const JOINED_BYTES_MAX = 64 << 10;
/** V8 counts these buffers, and collects the whole heap for each 64 MB of them. */
const KEPT_BYTES_MAX = 24 << 20;
/**
 * How far a connection may exceed the budget once it has written `sentBytes` in single records within
 * WINDOW_MS. Every node can use up the first by listing Services; the second is left for lists of all pods.
 */
const RESERVES = [
  { sentBytes: 1 << 20, extraBytes: 32 << 20 },
  { sentBytes: 32 << 20, extraBytes: 96 << 20 },
] as const;
const WINDOW_MS = 5_000;

/** The bytes that the connections of a thread keep, and their limit. */
export interface TlsBufferBudget {
  keptBytes: number;
  readonly bytesMax: number;
}

const threadBudget: TlsBufferBudget = { keptBytes: 0, bytesMax: KEPT_BYTES_MAX };

/** Decides how large the writes of one connection are. */
export class TlsWriteSize {
  readonly #socket: Socket;
  readonly #budget: TlsBufferBudget;
  /** Writes up to this size need no more memory. */
  #freeBytes: number;
  #extraBytes = 0;
  #isSplitting = false;
  #splitBytes = 0;
  #splitSinceMs = Number.NEGATIVE_INFINITY;

  constructor(socket: Socket, budget = threadBudget) {
    this.#socket = socket;
    this.#budget = budget;
    this.#freeBytes = "encrypted" in socket ? RECORD_BYTES : Number.POSITIVE_INFINITY;
  }

  /** The pieces in which to write `blocks`, which hold `bytes` together; mostly the blocks themselves. */
  piecesOf(blocks: readonly Buffer[], bytes: number): readonly Buffer[] {
    // Node joins writes that wait behind another one.
    const joined = bytes + this.#socket.writableLength;
    const isLarge = joined > JOINED_BYTES_MAX;
    this.#split(isLarge);
    const largest = isLarge ? Math.max(...blocks.map(({ length }) => length)) : joined;
    if (this.mayWrite(largest, bytes)) return blocks;
    this.#split(true);
    return blocks.flatMap(recordsOf);
  }

  /** Whether `largest` of `bytes` more may go in one write; if so, its buffer counts from now on. */
  mayWrite(largest: number, bytes: number): boolean {
    const growth = largest - this.#freeBytes;
    if (growth <= 0) return true;
    const excess = this.#budget.keptBytes + growth - this.#budget.bytesMax;
    if (excess > 0 && excess > this.#extraBytesAfter(bytes)) return false;
    if (this.#freeBytes === RECORD_BYTES) this.#socket.once("close", () => this.#release());
    this.#budget.keptBytes += growth;
    this.#freeBytes = largest;
    return true;
  }

  /** Counts a write beyond the budget, and returns the connection's reserve. */
  #extraBytesAfter(bytes: number): number {
    const now = performance.now();
    if (now - this.#splitSinceMs > WINDOW_MS) [this.#splitSinceMs, this.#splitBytes] = [now, 0];
    this.#splitBytes += bytes;
    for (const { sentBytes, extraBytes } of RESERVES) {
      if (this.#splitBytes >= sentBytes) this.#extraBytes = Math.max(this.#extraBytes, extraBytes);
    }
    return this.#extraBytes;
  }

  /** A Writable without `_writev` hands over one chunk at a time. */
  #split(isSplitting: boolean): void {
    if (isSplitting === this.#isSplitting) return;
    this.#isSplitting = isSplitting;
    this.#socket._writev = isSplitting ? undefined : Object.getPrototypeOf(this.#socket)._writev;
  }

  #release(): void {
    this.#budget.keptBytes -= this.#freeBytes - RECORD_BYTES;
  }
}

function recordsOf(block: Buffer): Buffer[] {
  const records: Buffer[] = [];
  for (let at = 0; at < block.length; at += RECORD_BYTES) records.push(block.subarray(at, at + RECORD_BYTES));
  return records;
}
