/**
 * The revision of a one-member cluster, in memory that the replica's thread shares with the API server's. A
 * consistent read from a cache that has this revision needs no message to the replica.
 */

const UNKNOWN = 0n;

/** One slot; each thread makes its own view of the same `memory`. */
export class SharedRevision {
  readonly memory: SharedArrayBuffer;
  readonly #slot: BigInt64Array;

  constructor(memory = new SharedArrayBuffer(BigInt64Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#slot = new BigInt64Array(memory);
  }

  /** See `ReplicaOptions.publishRevision`. */
  publish(revision: number | undefined): void {
    Atomics.store(this.#slot, 0, revision === undefined ? UNKNOWN : BigInt(revision));
  }

  /** What was published last. */
  read(): number | undefined {
    const revision = Atomics.load(this.#slot, 0);
    return revision === UNKNOWN ? undefined : Number(revision);
  }
}
