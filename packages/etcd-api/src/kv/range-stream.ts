/**
 * KV.RangeStream: a range in pieces, all as of one revision. Only the last piece has a header and says what
 * there is. Bound: a piece ends with the key that fills it, and is read when it is asked for.
 * Deviation: a range with filters or another order comes in one piece, where etcd refuses it.
 */

import { ProtoWriter, readKeyValueFields } from "@quorate/base";
import type { RangeRequest, RangeResponse, Store } from "@quorate/mvcc";
import { RANGE, writeHeader, writeRange } from "./kv-encoding.ts";

const PIECE_BYTES = 256 * 1024;
/** The tag of a RangeStreamResponse's only field. */
const STREAMED = 0x0a;
/** Added to a key it is the next one that can be. */
const ZERO = Buffer.alloc(1);

const scratch = new ProtoWriter();

/** Where one streamed range stands. */
export class RangeStream {
  #rest: RangeRequest;
  /** The store's when the first piece was read. */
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
  next(store: Store): Buffer {
    this.#revision ||= store.revision;
    const request = { ...this.#rest, revision: this.#rest.revision || this.#revision };
    const start = scratch.clear().begin(STREAMED);
    let keys = 0;
    let nextKey: Buffer | undefined;
    const found = store.range(request, (bytes, from, end) => {
      scratch.spanField(RANGE.kvs, bytes, from, end);
      if (++keys === request.limit || scratch.length < PIECE_BYTES) return true;
      nextKey = Buffer.concat([readKeyValueFields(bytes, from, end).key, ZERO]);
      return false;
    });
    if (nextKey && found.more) {
      const limit = request.limit ? request.limit - keys : 0;
      this.#rest = { ...request, key: nextKey, limit };
      this.#sent += keys;
    } else this.#finish(store, found);
    scratch.end(start);
    return scratch.take();
  }

  #finish(store: Store, { kvs, more, count }: RangeResponse): void {
    this.#isDone = true;
    writeHeader(scratch, store.header(this.#revision));
    writeRange(scratch, { kvs, more, count: this.#sent + count });
  }
}
