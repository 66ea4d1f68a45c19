/**
 * The count and the digest of the applied state: what proves to a start, a backup or a snapshot that it has
 * seen every record, and no other. The digest is a sum of hashes, so a put or a delete updates it in constant
 * time. See docs/adr/0036.
 *
 * A revision's record is written once and its value has a checksum in the ordered store, so its key alone is
 * hashed and a compaction need not read what it drops. All other records are overwritten, and an older value
 * would pass that checksum: key and value are hashed.
 *
 * Compat: the digest is stored after the applied index, in the same value. Versions without digests read the
 * first 16 bytes of it and overwrite it with every batch, so that they never leave a stale digest behind.
 */
import { CRC32C_START, crc32c } from "@quorate/base";
import { textOf } from "./byte-text.ts";
import type { StoreWrite } from "./ordered-store.ts";
import { asBuffer, metaKey, REVISION_RECORDS, readUint64, writeUint64 } from "./record.ts";
import type { StatePoint } from "./state-storage.ts";

/** The record of the applied index and the digest; it is not counted itself. */
export const APPLIED_KEY = metaKey("applied");
const POINT_BYTES = 16;
const SUM_BYTES = 12;
const REVISION_TAG = REVISION_RECORDS.start[0];

/** MurmurHash3's finalizer: every bit of the input reaches every bit of the result. */
function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85eb_ca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2_ae35);
  return second ^ (second >>> 16);
}

/** The hash of the record of a revision. */
export function revisionHash(main: number, sub: number): number {
  return mix(mix(mix(main | 0) ^ Math.floor(main / 2 ** 32)) + sub + 1);
}

/** As `revisionHash`, of the record's key. */
export function revisionKeyHash(key: Uint8Array): number {
  const sub = ((key[9]! << 24) | (key[10]! << 16) | (key[11]! << 8) | key[12]!) >>> 0;
  return revisionHash(readUint64(asBuffer(key), 1), sub);
}

/** The hash of any other record. */
export function recordHash(key: Uint8Array, value: Uint8Array): number {
  return mix(crc32c(crc32c(CRC32C_START, key) ^ key.length, value));
}

/** Whether the key is that of the applied index. */
export function isAppliedKey(key: Uint8Array): boolean {
  return key.length === APPLIED_KEY.length && APPLIED_KEY.equals(key);
}

/** How many records there are, and the sum of their hashes modulo 2^32. */
export class RecordSum {
  count: number;
  sum: number;

  constructor({ count, sum } = { count: 0, sum: 0 }) {
    this.count = count;
    this.sum = sum;
  }

  add(hash: number): void {
    this.count++;
    this.sum = (this.sum + hash) | 0;
  }

  remove(hash: number): void {
    this.count--;
    this.sum = (this.sum - hash) | 0;
  }

  /** How the records that were read differ from those that were `written`; undefined if they don't. */
  differenceFrom(written: RecordSum, kind: string): string | undefined {
    if (this.count !== written.count) return `${this.count} ${kind} were read, ${written.count} were written`;
    return this.sum === written.sum ? undefined : `the ${this.count} ${kind} do not match their digest`;
  }
}

/** The two halves of a state's digest. */
export interface StateSums {
  readonly revisions: RecordSum;
  readonly others: RecordSum;
}

/** What the halves are called in messages. */
export const SUM_NAMES = {
  revisions: "records of revisions",
  others: "records of leases, auth, members and metadata",
} as const;

/** The value of `APPLIED_KEY`. */
export function encodeApplied({ index, term }: StatePoint, { revisions, others }: StateSums): Buffer {
  const bytes = Buffer.allocUnsafe(POINT_BYTES + 2 * SUM_BYTES);
  writeUint64(bytes, index, 0);
  writeUint64(bytes, term, 8);
  writeUint64(bytes, revisions.count, POINT_BYTES);
  bytes.writeInt32BE(revisions.sum, POINT_BYTES + 8);
  writeUint64(bytes, others.count, POINT_BYTES + SUM_BYTES);
  bytes.writeInt32BE(others.sum, POINT_BYTES + SUM_BYTES + 8);
  return bytes;
}

/** The digest in a value of `APPLIED_KEY`; undefined if a version without digests has written it. */
export function decodeSums(applied: Buffer): StateSums | undefined {
  if (applied.length < POINT_BYTES + 2 * SUM_BYTES) return undefined;
  const sumAt = (at: number) =>
    new RecordSum({ count: readUint64(applied, at), sum: applied.readInt32BE(at + 8) });
  return { revisions: sumAt(POINT_BYTES), others: sumAt(POINT_BYTES + SUM_BYTES) };
}

/** The digest of one state, kept up to date with every write to it. */
export class StateDigest implements StateSums {
  readonly revisions = new RecordSum();
  readonly others = new RecordSum();
  /** Of the records that can be overwritten, by key. Bound: leases, users, roles and a few more. */
  readonly #hashes = new Map<string, number>();

  /** A record was found or is written. A revision's must be new. */
  put(key: Uint8Array, value: Uint8Array): void {
    if (key[0] === REVISION_TAG) {
      this.revisions.add(revisionKeyHash(key));
      return;
    }
    if (isAppliedKey(key)) return;
    const [text, hash] = [textOf(key), recordHash(key, value)];
    const before = this.#hashes.get(text);
    if (before !== undefined) this.others.remove(before);
    this.others.add(hash);
    this.#hashes.set(text, hash);
  }

  /** Adds a batch to the digest, and returns it. A revision's record that it deletes must exist. */
  update(writes: readonly StoreWrite[]): readonly StoreWrite[] {
    for (const write of writes) {
      if (write.type === "put") this.put(write.key, write.value);
      else this.#delete(write.key);
    }
    return writes;
  }

  /** The write that ends a batch: the applied index with the digest. */
  appliedWrite(point: StatePoint): StoreWrite {
    return { type: "put", key: APPLIED_KEY, value: encodeApplied(point, this) };
  }

  #delete(key: Uint8Array): void {
    if (key[0] === REVISION_TAG) {
      this.revisions.remove(revisionKeyHash(key));
      return;
    }
    const text = textOf(key);
    const before = this.#hashes.get(text);
    if (before === undefined) return;
    this.others.remove(before);
    this.#hashes.delete(text);
  }
}
