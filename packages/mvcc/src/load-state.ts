/**
 * Rebuilds what a store keeps in memory from its records, in one pass over the revisions in their order, and
 * checks them against the state's count and digest.
 */
import type { AuthStore } from "./auth-store.ts";
import { textOf } from "./byte-text.ts";
import type { KeyIndex } from "./key-index.ts";
import { kvError } from "./kv-error.ts";
import type { LeaseBook } from "./lease-book.ts";
import type { OrderedStore } from "./ordered-store.ts";
import {
  AUTH_RECORDS,
  asBuffer,
  decodeHeader,
  hasWholeKey,
  LEASE_RECORDS,
  META_RECORDS,
  OTHER_RECORDS,
  REVISION_KEY_BYTES,
  REVISION_RECORDS,
  readUint64,
} from "./record.ts";
import type { RevisionLog } from "./revision-log.ts";
import { stateDamage } from "./state-damage.ts";
import { decodeSums, type StateDigest, SUM_NAMES } from "./state-digest.ts";

/** Holds a record's header with nearly any key of Kubernetes. A record with a longer key is read again. */
const HEAD_BYTES = 256;

/** The numbers that a store resumes from. */
export interface LoadedState {
  readonly revision: number;
  readonly compactRevision: number;
  readonly compactionUnfinished: boolean;
  readonly appliedIndex: number;
  readonly appliedTerm: number;
  readonly valueBytes: number;
  readonly alarms: readonly string[];
}

/** What is filled from the records. */
export interface StateParts {
  readonly index: KeyIndex;
  readonly leases: LeaseBook;
  readonly meta: Map<string, Uint8Array>;
  readonly auth: AuthStore;
  readonly history: RevisionLog;
  readonly digest: StateDigest;
}

/**
 * Fills the parts. Rejects with STATE_DAMAGED if the records are not those that were written, with CORRUPT if
 * one can't be read.
 */
export async function loadState(disk: OrderedStore, parts: StateParts): Promise<LoadedState> {
  const { index, leases, digest } = parts;
  const own = await loadOthers(disk, parts);
  const number = (name: string) => {
    const bytes = own.get(name);
    return bytes ? readUint64(bytes, 0) : 0;
  };
  const compactRevision = number("compaction");
  let valueBytes = 0;
  let lastRevision = 1;
  let uncompacted = 0;
  const pages = disk.pages(REVISION_RECORDS, undefined, { transient: true, headBytes: HEAD_BYTES });
  for await (const page of pages) {
    for (const entry of page) {
      const [key, head] = entry;
      const bytes = entry.valueBytes ?? head.length;
      const value = head.length < bytes && !hasWholeKey(head) ? disk.getSync(key)! : head;
      const main = loadRecord(asBuffer(key), value, bytes, parts, compactRevision);
      if (main > lastRevision && main > compactRevision) uncompacted++;
      lastRevision = main;
      digest.put(key, value);
      valueBytes += bytes;
    }
  }
  // After all records, since only the newest version of a key counts for its lease.
  if (leases.size > 0) {
    index.visit({ start: "", end: undefined, single: false }, (history) => {
      if (history.lease !== 0n) leases.find(history.lease)?.keys.add(history.key);
      return true;
    });
  }
  const applied = own.get("applied");
  const expected = Math.max(number("revision"), lastRevision) - Math.max(1, compactRevision);
  const damage = findDamage(applied, digest, expected - uncompacted);
  if (damage) throw stateDamage(disk, damage);
  return {
    revision: Math.max(lastRevision, number("revision")),
    compactRevision,
    compactionUnfinished: compactRevision > number("compaction-done"),
    appliedIndex: applied ? readUint64(applied, 0) : 0,
    appliedTerm: applied ? readUint64(applied, 8) : 0,
    valueBytes,
    alarms: [...own.keys()]
      .filter((name) => name.startsWith("alarm/"))
      .map((name) => name.slice("alarm/".length)),
  };
}

/**
 * A state without a digest gets one with the next batch. Until then only this is checked: every revision
 * after the compact revision has a record.
 */
function findDamage(applied: Buffer | undefined, read: StateDigest, missing: number): string | undefined {
  if (!applied) {
    return read.revisions.count + read.others.count > 0 ? "it has records but no applied index" : undefined;
  }
  const written = decodeSums(applied);
  if (!written) return missing > 0 ? `the records of ${missing} revisions are missing` : undefined;
  return (
    read.revisions.differenceFrom(written.revisions, SUM_NAMES.revisions) ??
    read.others.differenceFrom(written.others, SUM_NAMES.others)
  );
}

/** Loads all records but those of revisions; returns the store's own metadata by name. */
async function loadOthers(disk: OrderedStore, parts: StateParts): Promise<Map<string, Buffer>> {
  const own = new Map<string, Buffer>();
  for (const range of OTHER_RECORDS) {
    for await (const page of disk.pages(range)) {
      for (const [key, value] of page) {
        parts.digest.put(key, value);
        loadOther(asBuffer(key), asBuffer(value), parts, own);
      }
    }
  }
  return own;
}

function loadOther(key: Buffer, value: Buffer, parts: StateParts, own: Map<string, Buffer>): void {
  if (key[0] === LEASE_RECORDS.start[0]) {
    const remaining = value.length >= 16 ? readUint64(value, 8) : 0;
    parts.leases.grant(key.readBigUInt64BE(1), readUint64(value, 0), remaining);
    return;
  }
  const name = key.toString("utf8", 1);
  if (key[0] === AUTH_RECORDS.start[0]) parts.auth.load(name, value.toString());
  else if (key[0] !== META_RECORDS.start[0]) return;
  else if (name.startsWith("x/")) parts.meta.set(name.slice(2), value);
  else own.set(name, value);
}

/** `value` may end after the record's key; the whole record has `bytes`. */
function loadRecord(
  key: Buffer,
  value: Uint8Array,
  bytes: number,
  parts: StateParts,
  compactRevision: number,
): number {
  if (key.length !== REVISION_KEY_BYTES) {
    throw kvError("CORRUPT", {
      message: `the state holds a revision key of ${key.length} bytes instead of ${REVISION_KEY_BYTES}`,
    });
  }
  const main = readUint64(key, 1);
  const sub = key.readUInt32BE(9);
  const header = decodeHeader(value);
  if (header.valueBytes < 0) {
    throw kvError("CORRUPT", { message: `the record of revision ${main}.${sub} is cut short` });
  }
  const history = parts.index.ensure(textOf(header.key));
  if (header.tombstone) parts.index.delete(history, main, sub);
  else parts.index.put(history, main, sub, header);
  history.noteBytes(bytes);
  if (main >= compactRevision) parts.history.append(main, sub, header.tombstone, history);
  return main;
}
