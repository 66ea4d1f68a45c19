/**
 * The bytes of LevelDB's own log, as far as it takes to see where a log ends and whether two logs follow each
 * other. Its manifest (`level-manifest.ts`) is such a log too.
 *
 * LevelDB's doc/log_format.md: blocks of 32 KiB, fragments of masked crc32c (4), length (2), type (1), data;
 * a fragment does not cross blocks. A record of a write log is a batch: sequence (8), count (4), operations;
 * the next one's sequence is the sum of both.
 */
import { CRC32C_START, crc32c, crc32cOf } from "@quorate/base";

/** A fragment never crosses a multiple of this. */
export const BLOCK_BYTES = 32_768;
const HEADER_BYTES = 7;
const FULL = 1;
const FIRST = 2;
const LAST = 4;
const BATCH_HEADER_BYTES = 12;

/** LevelDB's masked crc32c of [start, end). */
export function maskedCrc(bytes: Buffer, start: number, end: number): number {
  const crc = crc32cOf(
    crc32c(CRC32C_START, new Uint8Array(bytes.buffer, bytes.byteOffset + start, end - start)),
  );
  return (((crc >>> 15) | (crc << 17)) + 0xa282_ead8) >>> 0;
}

function nextBlock(at: number): number {
  return (Math.floor(at / BLOCK_BYTES) + 1) * BLOCK_BYTES;
}

/** Where the fragment at `at` ends; undefined if there is no good one. */
function fragmentEnd(bytes: Buffer, at: number): number | undefined {
  const blockEnd = Math.min(bytes.length, nextBlock(at));
  if (at + HEADER_BYTES > blockEnd) return undefined;
  const end = at + HEADER_BYTES + bytes.readUInt16LE(at + 4);
  const type = bytes[at + 6]!;
  if (end > blockEnd || type < FULL || type > LAST) return undefined;
  return maskedCrc(bytes, at + 6, end) === bytes.readUInt32LE(at) ? end : undefined;
}

/** A record of a log, put together from its fragments. */
export interface LevelLogRecord {
  readonly data: Buffer;
  readonly start: number;
  readonly end: number;
}

/** The records from `from` on, up to the first that is incomplete or damaged. `bytes` begin with a block. */
export function* levelLogRecords(bytes: Buffer, from = 0): Generator<LevelLogRecord> {
  let parts: Buffer[] = [];
  let start = 0;
  for (let at = from; at + HEADER_BYTES <= bytes.length; ) {
    if (nextBlock(at) - at < HEADER_BYTES) {
      at = nextBlock(at);
      continue;
    }
    const end = fragmentEnd(bytes, at);
    if (end === undefined) return;
    const type = bytes[at + 6]!;
    const begins = type === FULL || type === FIRST;
    if (begins !== (parts.length === 0)) return;
    if (begins) start = at;
    parts.push(bytes.subarray(at + HEADER_BYTES, end));
    if (type === FULL || type === LAST) {
      yield { data: parts.length === 1 ? parts[0]! : Buffer.concat(parts), start, end };
      parts = [];
    }
    at = end;
  }
}

/** What a write log holds from its start. */
export interface LevelLogScan {
  /** Bytes up to the end of the last batch that is whole and follows on the one before. */
  readonly goodBytes: number;
  /** The sequence that the next batch must have; undefined if nothing is known of it. */
  readonly nextSequence: bigint | undefined;
  /** Whether good fragments follow after `goodBytes`: what is between is a hole. */
  readonly hasLater: boolean;
}

/** Scans a write log; `expected` is the sequence that its first batch must have, if that is known. */
export function scanLevelLog(bytes: Buffer, expected: bigint | undefined): LevelLogScan {
  let nextSequence = expected;
  let goodBytes = 0;
  for (const { data, end } of levelLogRecords(bytes)) {
    const sequence = data.length < BATCH_HEADER_BYTES ? -1n : data.readBigUInt64LE(0);
    if (sequence < 0n || (nextSequence ?? sequence) !== sequence) {
      return { goodBytes, nextSequence, hasLater: true };
    }
    nextSequence = sequence + BigInt(data.readUInt32LE(8));
    goodBytes = end;
  }
  return { goodBytes, nextSequence, hasLater: hasLaterFragment(bytes, goodBytes) };
}

/** Whether whole fragments follow one that is not: more than the log's tail is lost. */
export function hasHole(bytes: Buffer): boolean {
  return hasLaterFragment(bytes, 0);
}

/**
 * Whether a fragment is whole after the first bad one from `from` on: where that says that it ends, or in a
 * later block.
 */
function hasLaterFragment(bytes: Buffer, from: number): boolean {
  const bad = firstBadFragment(bytes, from);
  if (bad + HEADER_BYTES > bytes.length) return false;
  const behind = bad + HEADER_BYTES + bytes.readUInt16LE(bad + 4);
  if (behind < nextBlock(bad) && fragmentEnd(bytes, behind) !== undefined) return true;
  for (let block = nextBlock(bad); block < bytes.length; block += BLOCK_BYTES) {
    if (fragmentEnd(bytes, block) !== undefined) return true;
  }
  return false;
}

function firstBadFragment(bytes: Buffer, from: number): number {
  let at = from;
  for (;;) {
    if (nextBlock(at) - at < HEADER_BYTES) at = nextBlock(at);
    const end = fragmentEnd(bytes, at);
    if (end === undefined) return at;
    at = end;
  }
}
