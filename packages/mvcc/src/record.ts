/**
 * The bytes of the applied state in the ordered store. All numbers are big-endian, so that keys sort by
 * revision.
 *
 *   'r' main:u64 sub:u32   -> flags:u8 createRevision:u64 version:u64 lease:u64 keyLength:u32 key value
 *   'l' lease:u64          -> ttl seconds:u64 remaining seconds:u64 (of the last checkpoint, 0 for none)
 *   'a' name               -> a user, a role or the state of auth as JSON
 *   'm' name               -> bytes of the driver and of this package ("applied", "revision", "compaction", …)
 *
 * A record with flag 1 is the tombstone of a delete. The format is versioned by the data directory, see
 * docs/on-disk.md.
 */
import { bytesOf } from "./byte-text.ts";
import type { KeyValue } from "./kv.ts";

const TWO_32 = 0x1_0000_0000;
const REVISION_TAG = 0x72;
const LEASE_TAG = 0x6c;
const META_TAG = 0x6d;
const AUTH_TAG = 0x61;
const HEADER_BYTES = 29;
export const REVISION_KEY_BYTES = 13;

export const TOMBSTONE = 1;

/** Big-endian, without a bigint; the caller ensures the space. */
export function writeUint64(into: Buffer, value: number, at: number): void {
  writeUint32(into, Math.floor(value / TWO_32), at);
  writeUint32(into, value >>> 0, at + 4);
}

/** Buffer's own checks its arguments, which costs more than the writing. */
function writeUint32(into: Buffer, value: number, at: number): void {
  into[at] = value >>> 24;
  into[at + 1] = value >>> 16;
  into[at + 2] = value >>> 8;
  into[at + 3] = value;
}

function readUint32(from: Buffer, at: number): number {
  return ((from[at]! << 24) | (from[at + 1]! << 16) | (from[at + 2]! << 8) | from[at + 3]!) >>> 0;
}

/** Throws a RangeError where the bytes end before. */
export function readUint64(from: Buffer, at: number): number {
  if (at + 8 > from.length) throw new RangeError(`${from.length} bytes hold no number at ${at}`);
  const high = readUint32(from, at);
  return high === 0 ? readUint32(from, at + 4) : high * TWO_32 + readUint32(from, at + 4);
}

/** Nearly no key has one, and every bigint that is read is an object. */
function readLease(record: Buffer): bigint {
  return readUint64(record, 17) === 0 ? 0n : record.readBigUInt64BE(17);
}

export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

export function revisionKey(main: number, sub: number): Buffer {
  const key = Buffer.allocUnsafe(REVISION_KEY_BYTES);
  key[0] = REVISION_TAG;
  writeUint64(key, main, 1);
  writeUint32(key, sub, 9);
  return key;
}

export function leaseKey(id: bigint): Buffer {
  const key = Buffer.allocUnsafe(9);
  key[0] = LEASE_TAG;
  key.writeBigUInt64BE(id, 1);
  return key;
}

/** Two numbers: a lease's time to live and what remains of it. */
export function pairBytes(first: number, second: number): Buffer {
  const bytes = Buffer.allocUnsafe(16);
  writeUint64(bytes, first, 0);
  writeUint64(bytes, second, 8);
  return bytes;
}

export function metaKey(name: string): Buffer {
  return Buffer.from(`${String.fromCharCode(META_TAG)}${name}`, "utf8");
}

export function authKey(name: string): Buffer {
  return Buffer.from(`${String.fromCharCode(AUTH_TAG)}${name}`, "utf8");
}

/** The bounds of all revision, lease, meta and auth records. */
export const REVISION_RECORDS = { start: Buffer.from([REVISION_TAG]), end: Buffer.from([REVISION_TAG + 1]) };
export const LEASE_RECORDS = { start: Buffer.from([LEASE_TAG]), end: Buffer.from([LEASE_TAG + 1]) };
export const META_RECORDS = { start: Buffer.from([META_TAG]), end: Buffer.from([META_TAG + 1]) };
export const AUTH_RECORDS = { start: Buffer.from([AUTH_TAG]), end: Buffer.from([AUTH_TAG + 1]) };
/** Everything before and after the revision records. */
export const OTHER_RECORDS = [{ end: REVISION_RECORDS.start }, { start: REVISION_RECORDS.end }] as const;

export function numberBytes(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(8);
  writeUint64(bytes, value, 0);
  return bytes;
}

/** A put's record. */
export function encodeRecord(kv: KeyValue): Buffer {
  const { key, value } = kv;
  const record = Buffer.allocUnsafe(HEADER_BYTES + key.length + value.length);
  record[0] = 0;
  writeUint64(record, kv.createRevision, 1);
  writeUint64(record, kv.version, 9);
  if (kv.lease === 0n) writeUint64(record, 0, 17);
  else record.writeBigUInt64BE(kv.lease, 17);
  writeUint32(record, key.length, 25);
  record.set(key, HEADER_BYTES);
  record.set(value, HEADER_BYTES + key.length);
  return record;
}

/** The length of a delete's record. */
export function tombstoneBytes(keyLength: number): number {
  return HEADER_BYTES + keyLength;
}

/** A delete's record. */
export function encodeTombstone(key: Uint8Array): Buffer {
  const record = Buffer.allocUnsafe(tombstoneBytes(key.length));
  for (let at = 1; at < HEADER_BYTES; at++) record[at] = 0;
  record[0] = TOMBSTONE;
  record.writeUInt32BE(key.length, 25);
  record.set(key, HEADER_BYTES);
  return record;
}

const NO_VALUE = Buffer.alloc(0);

/** The KeyValue of a delete event; the key is a latin1 string. */
export function deletedKey(key: string, modRevision: number): KeyValue {
  return { key: bytesOf(key), value: NO_VALUE, createRevision: 0, modRevision, version: 0, lease: 0n };
}

export interface RecordHeader {
  readonly tombstone: boolean;
  readonly createRevision: number;
  readonly version: number;
  readonly lease: bigint;
  readonly key: Buffer;
  readonly valueBytes: number;
}

/** Whether the first bytes of a record are enough for `decodeHeader`, except for its `valueBytes`. */
export function hasWholeKey(head: Uint8Array): boolean {
  return HEADER_BYTES + readUint32(asBuffer(head), 25) <= head.length;
}

/** The record without its value. */
export function decodeHeader(bytes: Uint8Array): RecordHeader {
  const record = asBuffer(bytes);
  const keyLength = record.readUInt32BE(25);
  return {
    tombstone: record[0] === TOMBSTONE,
    createRevision: readUint64(record, 1),
    version: readUint64(record, 9),
    lease: readLease(record),
    key: record.subarray(HEADER_BYTES, HEADER_BYTES + keyLength),
    valueBytes: record.length - HEADER_BYTES - keyLength,
  };
}

/** The record as etcd's KeyValue at its revision; key and value share the record's memory. */
export function decodeRecord(bytes: Uint8Array, modRevision: number): KeyValue {
  const record = asBuffer(bytes);
  const { key, createRevision, version, lease } = decodeHeader(record);
  const value = record.subarray(HEADER_BYTES + key.length);
  return { key, value, createRevision, modRevision, version, lease };
}
