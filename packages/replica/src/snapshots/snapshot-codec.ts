/** The applied state as a stream of chunks: key and value of every record, in key order. */
import { CodedError } from "@quorate/base";
import { type FrozenHistory, type OrderedStore, STATE_RANGES, type StoreWrite } from "@quorate/mvcc";
import { ByteReader } from "../codec/byte-reader.ts";
import { ByteWriter } from "../codec/byte-writer.ts";

const CHUNK_BYTES = 256 * 1024;
const PAGE_SIZE = 1_000;

type Pages = ReturnType<OrderedStore["pages"]>;

/**
 * The state as of the call, in chunks; a page of records is in memory at a time. Of a store that is
 * written to meanwhile `history` is to be given, frozen in the same turn and released by the caller: what is
 * replaced ahead of the copy would be kept in memory else.
 */
export function encodeState(disk: OrderedStore, history?: FrozenHistory): AsyncIterable<Uint8Array> {
  if (!history) return chunksOf([disk.pages({}, PAGE_SIZE)]);
  const { start, end } = STATE_RANGES.revisions;
  // Called here and not in the generator, so that the rest is the one of this moment too.
  const [before, behind] = [disk.pages({ end: start }, PAGE_SIZE), disk.pages({ start: end }, PAGE_SIZE)];
  return chunksOf([before, history.pages(PAGE_SIZE, { transient: true }), behind]);
}

async function* chunksOf(parts: readonly Pages[]): AsyncGenerator<Uint8Array> {
  const w = new ByteWriter(CHUNK_BYTES + 4096);
  for (const pages of parts) {
    for await (const page of pages) {
      for (const [key, value] of page) {
        w.bytes(key);
        w.bytes(value);
        if (w.length >= CHUNK_BYTES) yield w.takeCopy();
      }
    }
  }
  if (w.length > 0) yield w.takeCopy();
}

/** Fills an empty store from chunks; all of it is handed over when this resolves. */
export async function decodeState(chunks: AsyncIterable<Uint8Array>, disk: OrderedStore): Promise<void> {
  for await (const chunk of chunks) {
    const writes: StoreWrite[] = [];
    const r = new ByteReader(chunk);
    while (!r.done) writes.push({ type: "put", key: r.bytes(), value: r.bytes() });
    if (writes.length === 0) throw new CodedError("MALFORMED_FRAME", "malformed frame: an empty chunk");
    await disk.write(writes);
  }
}
