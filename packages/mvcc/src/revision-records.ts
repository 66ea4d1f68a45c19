/**
 * Looks up a revision's record: in the pending batch, then in the cache if there is one, then in the ordered
 * store. The cache holds records in wire format, so that a range is little but copying.
 */
import { ProtoWriter, readKeyValueFields, writeKeyValueFields } from "@quorate/base";
import type { DeferredTombstones } from "./deferred-tombstones.ts";
import type { KeyValue } from "./kv.ts";
import type { OrderedStore } from "./ordered-store.ts";
import { decodeRecord, revisionKey } from "./record.ts";
import { RECORD_BYTES_MAX, RecordCache, type SpanTaker } from "./record-cache.ts";
import type { LogVisitor } from "./revision-log.ts";
import { stateDamage } from "./state-damage.ts";

/** Revisions that are in another store: see SharedPast. */
export interface StorePast {
  readonly revision: number;
  recordAt(main: number, sub: number): Uint8Array;
  /** False if the visitor has ended the walk. */
  walk(from: number, visit: LogVisitor, fromSub: number): boolean;
}

const scratch = new ProtoWriter();

/** Lends `take` the encoded fields. */
export function showKeyValue(kv: KeyValue, take: SpanTaker<boolean>): boolean {
  const { view } = writeKeyValueFields(scratch.clear(), kv);
  return take(view, 0, view.length);
}

/** The records of one store. */
export class RevisionRecords {
  readonly #disk: OrderedStore;
  readonly #deferred: DeferredTombstones;
  readonly #past: StorePast | undefined;
  readonly #cache: RecordCache | undefined;
  /** Records of revisions from #unwrittenFrom on by their sub, for reads before the batch is handed over. */
  #unwritten: Uint8Array[][] = [];
  #unwrittenFrom = 2;

  /** `cacheBytes`: 0 for no cache. */
  constructor(disk: OrderedStore, deferred: DeferredTombstones, cacheBytes: number, past?: StorePast) {
    this.#deferred = deferred;
    this.#past = past;
    this.#disk = disk;
    if (cacheBytes > 0) this.#cache = new RecordCache(cacheBytes);
  }

  /** A record of the batch, the subs of a revision in order; deferred tombstones are left out. */
  add(main: number, sub: number, record: Uint8Array, kv: KeyValue): void {
    const at = main - this.#unwrittenFrom;
    if (sub === 0) this.#unwritten[at] = [record];
    else this.#unwritten[at]![sub] = record;
    this.#keep(sub, kv);
  }

  /** The ordered store has all up to `revision`. */
  handedOver(revision: number): void {
    if (this.#unwritten.length > 0) this.#unwritten = [];
    this.#unwrittenFrom = revision + 1;
  }

  /** The KeyValue of a revision. Throws as `stored` does. */
  read(main: number, sub: number): KeyValue {
    const cached = this.#cache?.find(main, sub, readKeyValueFields);
    if (cached) return cached;
    const kv = decodeRecord(this.stored(main, sub), main);
    this.#keep(sub, kv);
    return kv;
  }

  /** As `read`, encoded; the bytes are lent for the call. */
  show(main: number, sub: number, take: SpanTaker<boolean>): boolean {
    return this.#cache?.find(main, sub, take) ?? showKeyValue(this.read(main, sub), take);
  }

  #keep(sub: number, kv: KeyValue): void {
    if (!this.#cache || kv.value.length > RECORD_BYTES_MAX) return;
    this.#cache.keep(kv.modRevision, sub, writeKeyValueFields(scratch.clear(), kv).view);
  }

  /** Bypasses the cache, for disk checks and full scans. Throws STATE_DAMAGED if the record is missing. */
  stored(main: number, sub: number): Uint8Array {
    const record =
      (this.#deferred.isEmpty ? undefined : this.#deferred.find(main, sub)) ??
      (main >= this.#unwrittenFrom
        ? this.#unwritten[main - this.#unwrittenFrom]?.[sub]
        : this.#disk.getSync(revisionKey(main, sub)));
    if (record) return record;
    if (this.#past) return this.#past.recordAt(main, sub);
    throw stateDamage(this.#disk, `the record of revision ${main}.${sub} is missing`);
  }
}
