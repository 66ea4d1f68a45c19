/**
 * Reads the WAL of a stopped etcd: its member and cluster IDs, last index and hard state, and the entries
 * that its database may not have yet.
 *
 *   file    frames, then zeroes
 *   frame   length:u64 (its top byte is 0x80 and the bytes of padding), record, padding
 *   record  type=1 crc=2 data=3; the types are 1 metadata, 2 entry, 3 hard state, 4 crc, 5 snapshot
 *
 * The checksum of a record is a CRC-32C of all data before it, too; the one of a `crc` record begins a file.
 */
import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { CodedError, crc32c, crc32cOf } from "@quorate/base";
import { messageFields } from "@quorate/etcd-api";
import { isEtcdLogFile } from "./etcd-traces.ts";

/** An entry of etcd's WAL. */
export interface EtcdEntry {
  readonly index: number;
  readonly term: number;
  /** 0: a normal entry; others are configuration changes. */
  readonly type: number;
  readonly data: Buffer;
}

/** The content of the WAL. */
export interface EtcdLog {
  readonly memberId: bigint;
  readonly clusterId: bigint;
  /** The index of the last entry, or of the snapshot if no entry follows it. */
  readonly lastIndex: number;
  readonly term: number;
  readonly vote: bigint;
  /** Entries up to here are known to be committed. */
  readonly commit: number;
  /** The entries after the requested index, in order. */
  readonly entries: readonly EtcdEntry[];
  /** The term of the entry at the requested index; 0 if the log does not have it. */
  readonly termBefore: number;
}

type Fields = ReadonlyMap<number, bigint | Uint8Array>;
type Draft = { -readonly [Name in keyof EtcdLog]: EtcdLog[Name] } & { entries: EtcdEntry[] };

const RECORD = { metadata: 1n, entry: 2n, hardState: 3n, crc: 4n, snapshot: 5n } as const;
const LENGTH_BYTES = 8;

/**
 * Reads all files of the folder, one after the other, and keeps the entries after `after`. Throws
 * ETCD_LOG_DAMAGED naming the file.
 */
export async function readEtcdLog(folder: string, after: number): Promise<EtcdLog> {
  const names = (await readdir(folder).catch(() => [])).filter(isEtcdLogFile).sort();
  const log: Draft = {
    memberId: 0n,
    clusterId: 0n,
    lastIndex: 0,
    term: 0,
    vote: 0n,
    commit: 0,
    entries: [],
    termBefore: 0,
  };
  let crc = 0;
  for (const name of names) {
    const path = join(folder, name);
    crc = readLogFile(
      { file: await readFile(path), path, isLast: name === names.at(-1) },
      crc,
      (type, data) => note(log, after, type, data),
    );
  }
  if (log.memberId === 0n) {
    const message = `${folder} holds no log of etcd: name its folder by --wal-dir, as it was named to etcd`;
    throw new CodedError("ETCD_LOG_DAMAGED", message);
  }
  return log;
}

function note(log: Draft, after: number, type: bigint, data: Buffer): void {
  const fields = fieldsOf(data);
  switch (type) {
    case RECORD.metadata:
      log.memberId = numberField(fields, 1);
      log.clusterId = numberField(fields, 2);
      break;
    case RECORD.entry:
      noteEntry(log, after, fields);
      break;
    case RECORD.hardState:
      log.term = Number(numberField(fields, 1));
      log.vote = numberField(fields, 2);
      log.commit = Number(numberField(fields, 3));
      break;
    case RECORD.snapshot:
      noteSnapshot(log, fields);
      break;
    default:
  }
}

/**
 * Safety: a snapshot that the log does not contain came from the leader and replaces all entries. They may
 * never have been committed, although the commit index that follows covers them.
 */
function noteSnapshot(log: Draft, fields: Fields): void {
  const [index, term] = [Number(numberField(fields, 1)), Number(numberField(fields, 2))];
  if (index <= log.lastIndex && term <= (log.entries.at(-1)?.term ?? term)) return;
  log.entries = [];
  log.lastIndex = index;
}

/** An entry at an existing index replaces that entry and all later ones. */
function noteEntry(log: Draft, after: number, fields: Fields): void {
  const [index, term] = [Number(numberField(fields, 3)), Number(numberField(fields, 2))];
  log.lastIndex = index;
  if (index === after) log.termBefore = term;
  while (log.entries.length > 0 && log.entries.at(-1)!.index >= index) log.entries.pop();
  if (index <= after) return;
  // Do not retain the buffer of the whole file.
  const data = Buffer.from(bytesField(fields, 4));
  log.entries.push({ index, term, type: Number(numberField(fields, 1)), data });
}

interface LogFile {
  readonly file: Buffer;
  readonly path: string;
  readonly isLast: boolean;
}

/**
 * Visits the records of a file and returns the checksum that the next file continues from. A torn write at
 * the end of the last file was never acknowledged.
 */
function readLogFile(
  { file, path, isLast }: LogFile,
  before: number,
  visit: (type: bigint, data: Buffer) => void,
): number {
  let crc = before;
  for (let at = 0; at + LENGTH_BYTES <= file.length; ) {
    const field = file.readBigUInt64LE(at);
    if (field === 0n) return crc;
    const begin = at + LENGTH_BYTES;
    const end = begin + Number(field & 0xff_ffff_ffff_ffffn);
    at = end + (field >> 63n === 1n ? Number((field >> 56n) & 7n) : 0);
    if (at > file.length) {
      if (isLast) return crc;
      throw damaged(path);
    }
    const next = checked(file.subarray(begin, end), crc);
    if (!next) {
      // Safety: only an invalid record is checked for missing sectors, since a value may hold zeroes too.
      if (isLast && isTorn(file.subarray(begin, at), begin)) return crc;
      throw damaged(path);
    }
    crc = next.crc;
    if (next.type !== RECORD.crc) visit(next.type, next.data);
  }
  return crc;
}

/** The record if it continues the checksum chain; undefined if it is damaged. */
function checked(
  record: Buffer,
  before: number,
): { readonly type: bigint; readonly data: Buffer; readonly crc: number } | undefined {
  let fields: Fields;
  try {
    fields = fieldsOf(record);
  } catch {
    return undefined;
  }
  const [type, storedCrc, data] = [
    numberField(fields, 1),
    Number(numberField(fields, 2)),
    bytesField(fields, 3),
  ];
  if (type === RECORD.crc)
    return before === 0 || storedCrc === before ? { type, data, crc: storedCrc } : undefined;
  const crc = crc32cOf(crc32c(~before, data));
  return storedCrc === crc ? { type, data, crc } : undefined;
}

/** Compat: like etcd, detects a torn write by a sector that holds only zeroes. */
function isTorn(record: Buffer, offset: number): boolean {
  const sector = 512;
  for (let at = 0; at < record.length; ) {
    const next = Math.min(at + sector - ((offset + at) % sector), record.length);
    if (record.subarray(at, next).every((byte) => byte === 0)) return true;
    at = next;
  }
  return false;
}

/** The fields of a record by number. */
function fieldsOf(record: Buffer): Fields {
  return new Map(messageFields(record));
}

function numberField(fields: Fields, number: number): bigint {
  const value = fields.get(number);
  return typeof value === "bigint" ? value : 0n;
}

function bytesField(fields: Fields, number: number): Buffer {
  const value = fields.get(number);
  if (!(value instanceof Uint8Array)) return Buffer.alloc(0);
  return Buffer.from(value.buffer, value.byteOffset, value.length);
}

function damaged(path: string): CodedError<"ETCD_LOG_DAMAGED"> {
  return new CodedError("ETCD_LOG_DAMAGED", `${path} is damaged: its checksums do not match its content`);
}
