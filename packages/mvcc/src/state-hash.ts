/**
 * HashKV, the hash that members compare: over every record that can still be read at a revision, in the order
 * of keys, whatever each member's physical compaction has dropped so far. CRC-32C (Castagnoli), as etcd's is,
 * though over our records.
 */
import { CRC32C_START, crc32c, crc32cOf, type Steps } from "@quorate/base";
import { checkRangeRevision } from "./range-reader.ts";
import type { StoreState } from "./store-state.ts";

/** The hash, and what it covers: equal only if both revisions are. */
export interface KvHash {
  readonly hash: number;
  readonly hashRevision: number;
  readonly compactRevision: number;
}

/** Bound: records and bytes hashed in one step. */
const STEP_RECORDS = 200;
const STEP_BYTES = 2 ** 20;

/** "key" */
const BUCKET = Uint8Array.of(0x6b, 0x65, 0x79);
const NUMBER = Buffer.alloc(8);

/** The steps of `Store.hashKv`. */
export function* hashState(store: StoreState, revision: number): Steps<KvHash> {
  checkRangeRevision(store, { revision });
  const walk = new HashWalk(store, revision || store.revision, store.compactRevision);
  while (!walk.step()) yield;
  return walk.result;
}

/**
 * One walk over all keys; `step` until it returns true. Keys written meanwhile are excluded by their
 * revision.
 */
class HashWalk {
  readonly #store: StoreState;
  readonly #revision: number;
  readonly #compactRevision: number;
  // Compat: etcd hashes the name of its bucket first, so an empty store has a hash too.
  #crc = crc32c(CRC32C_START, BUCKET);
  /** The first key that is not in #positions yet; undefined at the end. */
  #cursor: string | undefined = "";
  /** Pairs of main and sub, hashed up to #at: one key may have more revisions than a step takes. */
  #positions: number[] = [];
  #at = 0;

  constructor(store: StoreState, revision: number, compactRevision: number) {
    this.#store = store;
    this.#revision = revision;
    this.#compactRevision = compactRevision;
  }

  get result(): KvHash {
    return {
      hash: crc32cOf(this.#crc),
      hashRevision: this.#revision,
      compactRevision: this.#compactRevision,
    };
  }

  /** Hashes the next slice of records; true if it was the last. */
  step(): boolean {
    if (this.#at === this.#positions.length) this.#findNext();
    const positions = this.#positions;
    const end = Math.min(positions.length, this.#at + 2 * STEP_RECORDS);
    for (let bytes = 0; this.#at < end && bytes < STEP_BYTES; this.#at += 2) {
      const record = this.#store.records.stored(positions[this.#at]!, positions[this.#at + 1]!);
      bytes += record.length;
      this.#number(positions[this.#at]!);
      this.#number(positions[this.#at + 1]!);
      this.#crc = crc32c(this.#crc, record);
    }
    return this.#cursor === undefined && this.#at === positions.length;
  }

  #findNext(): void {
    const start = this.#cursor!;
    const positions: number[] = [];
    let keys = 0;
    this.#cursor = undefined;
    this.#store.index.visit({ start, end: undefined, single: false }, (history) => {
      if (keys++ >= STEP_RECORDS || positions.length >= 2 * STEP_RECORDS) {
        this.#cursor = history.key;
        return false;
      }
      history.readable(this.#compactRevision, this.#revision, (main, sub) => positions.push(main, sub));
      return true;
    });
    this.#positions = positions;
    this.#at = 0;
  }

  #number(value: number): void {
    NUMBER.writeUInt32LE(value % 2 ** 32, 0);
    NUMBER.writeUInt32LE(Math.floor(value / 2 ** 32), 4);
    this.#crc = crc32c(this.#crc, NUMBER);
  }
}
