/**
 * KV.RangeStream: a range in pieces, all as of one revision. Only the last piece has a header and says what
 * there is. Bound: a piece ends with the key that fills it, and is read when it is asked for.
 */
import type { KeyValue, RangeRequest, RangeResponse, Store } from "@quorate/mvcc";
import { ProtoWriter } from "../codec/proto-writer.ts";
import { writeHeader, writeKeyValue, writeRange } from "./kv-encoding.ts";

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
    const canCut = isInOrder(request);
    let keys = 0;
    let cutAt: KeyValue | undefined;
    const found = store.range(request, (kv) => {
      writeKeyValue(scratch, kv);
      if (++keys !== request.limit && canCut && scratch.length >= PIECE_BYTES) cutAt = kv;
      return cutAt === undefined;
    });
    if (cutAt && found.more) {
      const limit = request.limit ? request.limit - keys : 0;
      this.#rest = { ...request, key: Buffer.concat([cutAt.key, ZERO]), limit };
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

/** Whether the range can be read key by key. Deviation: others come in one piece, where etcd refuses them. */
function isInOrder(request: RangeRequest): boolean {
  const { sortOrder, sortTarget = "key" } = request;
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  const hasBounds = minModRevision || maxModRevision || minCreateRevision || maxCreateRevision;
  return sortTarget === "key" && sortOrder !== "descend" && !hasBounds;
}
