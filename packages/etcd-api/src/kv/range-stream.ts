/**
 * KV.RangeStream: a range in chunks, all at one revision. Only the last chunk has a header and the totals.
 * Bound: a chunk ends with the key that fills it, and is read on demand. Deviation: a range with filters or
 * another sort order comes in one chunk; etcd rejects it.
 */

import { readKeyValueFields, type Steps } from "@quorate/base";
import type { RangeRequest, Store } from "@quorate/mvcc";
import { asField, MessageBuilder } from "../rpc/message-builder.ts";
import type { MessageParts } from "../rpc/message-parts.ts";
import { RANGE, writeHeader, writeRange } from "./kv-encoding.ts";

const PIECE_BYTES = 256 * 1024;
/** The tag of a RangeStreamResponse's only field. */
const STREAMED = 0x0a;
/** Appended to a key, gives the next possible key. */
const ZERO = Buffer.alloc(1);

/** The cursor of one streamed range. */
export class RangeStream {
  #rest: RangeRequest;
  /** The store's revision when the first chunk was read. */
  #revision = 0;
  #sent = 0;
  #isDone = false;

  constructor(request: RangeRequest) {
    this.#rest = request;
  }

  get isDone(): boolean {
    return this.#isDone;
  }

  /** Reads and encodes the next piece. Throws what the store does: COMPACTED also half way. */
  *next(store: Store): Steps<MessageParts> {
    this.#revision ||= store.revision;
    const request = { ...this.#rest, revision: this.#rest.revision || this.#revision };
    const piece = new MessageBuilder();
    let keys = 0;
    let nextKey: Buffer | undefined;
    // With filters or another order the store reads to the end, whatever this returns.
    const found = yield* store.reads.range(request, (bytes, from, end) => {
      piece.item(end - from).spanField(RANGE.kvs, bytes, from, end);
      const isFull = ++keys !== request.limit && piece.length >= PIECE_BYTES;
      nextKey = isFull ? Buffer.concat([readKeyValueFields(bytes, from, end).key, ZERO]) : undefined;
      return !isFull;
    });
    if (nextKey && found.more) {
      const limit = request.limit ? request.limit - keys : 0;
      this.#rest = { ...request, key: nextKey, limit };
      this.#sent += keys;
    } else {
      this.#isDone = true;
      writeHeader(piece.item(), store.header(this.#revision));
      writeRange(piece.item(), { ...found, count: this.#sent + found.count });
    }
    return asField(STREAMED, piece.finishInParts());
  }
}
