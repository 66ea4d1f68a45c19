/**
 * The content of a segment. Its first frame is the revision after its last entry, 0 if the writer did not
 * know it; the others hold entries: term, time, data.
 */
import { ByteReader, ByteWriter } from "@quorate/replica";
import type { SegmentInfo } from "./layout.ts";
import { objectDamaged, type Repository, readObject } from "./object-codec.ts";

/** A log entry as the replica has it. */
export interface LogEntry {
  readonly index: number;
  readonly term: number;
  readonly type: string;
  readonly data: Uint8Array;
}

/** An entry of a segment; membership changes have no data. */
export interface TimedEntry extends LogEntry {
  readonly type: "normal";
  /** Milliseconds since 1970, after its request began and before it was acknowledged. */
  readonly time: number;
  /** False if a crash has lost its time: `time` is then only an upper bound. */
  readonly isTimeExact: boolean;
}

const ENTRY_HEADER_BYTES = 20;
const NOTHING = Buffer.alloc(0);

/** The first frame. */
export function encodeSegmentStart(revision: number): Buffer {
  const writer = new ByteWriter();
  writer.integer(revision);
  return writer.take();
}

/** A frame of entries. `times` are in microseconds, negative for an upper bound. */
export function encodeEntries(entries: readonly LogEntry[], times: readonly number[]): Buffer {
  const writer = new ByteWriter(entries.reduce((sum, { data }) => sum + ENTRY_HEADER_BYTES + data.length, 0));
  for (let at = 0; at < entries.length; at++) {
    const { term, type, data } = entries[at]!;
    writer.integer(term);
    writer.integer(times[at]!);
    writer.bytes(type === "normal" ? data : NOTHING);
  }
  return writer.take();
}

/** Downloads and verifies a whole segment. Rejects as `readObject` does. */
export async function readSegment(
  repository: Repository,
  { name, first, last }: SegmentInfo,
): Promise<{ readonly revision: number; readonly entries: readonly TimedEntry[] }> {
  const entries: TimedEntry[] = [];
  let revision: number | undefined;
  for await (const frame of readObject(repository, name)) {
    const reader = new ByteReader(frame);
    revision ??= reader.integer();
    while (!reader.done) {
      const [term, micros, data] = [reader.integer(), reader.integer(), reader.bytes()];
      const index = first + entries.length;
      entries.push({
        index,
        term,
        type: "normal",
        data,
        time: Math.abs(micros) / 1000,
        isTimeExact: micros > 0,
      });
    }
  }
  if (revision === undefined || entries.length !== last - first + 1) {
    throw objectDamaged(repository.bucket, name, `it holds ${entries.length} entries`);
  }
  return { revision, entries };
}
