/**
 * The applied state as a stream of chunks: key and value of every record, and last that of the applied index
 * with the digest of them all, which the receiver checks when it opens the state.
 */
import { CodedError } from "@quorate/base";
import type { FrozenHistory, OrderedStore, StoreWrite } from "@quorate/mvcc";
import { ByteReader } from "../codec/byte-reader.ts";
import { ByteWriter } from "../codec/byte-writer.ts";

const CHUNK_BYTES = 256 * 1024;
const PAGE_SIZE = 1_000;

type Pages = ReturnType<OrderedStore["pages"]>;

/**
 * The state in chunks; a page of records is in memory at a time. The caller releases `history`. Rejects
 * with STATE_DAMAGED before the record of the applied index.
 */
export function encodeState(history: FrozenHistory): AsyncIterable<Uint8Array> {
  return chunksOf([history.otherPages(), history.pages(PAGE_SIZE, { transient: true })], history);
}

async function* chunksOf(parts: readonly Pages[], history: FrozenHistory): AsyncGenerator<Uint8Array> {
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
  for (const bytes of history.appliedRecord()) w.bytes(bytes);
  yield w.takeCopy();
}

/** Fills an empty store from chunks; all of it is passed to the store when this resolves. */
export async function decodeState(chunks: AsyncIterable<Uint8Array>, disk: OrderedStore): Promise<void> {
  for await (const chunk of chunks) {
    const writes: StoreWrite[] = [];
    const r = new ByteReader(chunk);
    while (!r.done) writes.push({ type: "put", key: r.bytes(), value: r.bytes() });
    if (writes.length === 0) throw new CodedError("MALFORMED_FRAME", "malformed frame: an empty chunk");
    await disk.write(writes);
  }
}
