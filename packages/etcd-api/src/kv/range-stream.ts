/**
 * KV.RangeStream: a range in pieces of about the same size, all as of one revision. Neither side holds more
 * than a piece or two of it, and the first leaves before the last key is read.
 */
import type { RangeRequest, RangeResponse } from "@quorate/mvcc";
import type * as pb from "../generated/etcd-types.ts";
import type { MessageStream } from "../rpc/rpc-call.ts";
import { encodeRangePiece } from "./range-encoding.ts";

const PIECE_BYTES = 256 * 1024;
const FIRST_KEYS = 100;
const KEYS_MAX = 10_000;

/** Reads a part of the range, and checks that the caller still may. */
export type ReadPart = (request: RangeRequest) => Promise<RangeResponse>;

/** Sends all of it; resolves early where `signal` says that nobody listens. */
export async function streamRange(
  request: RangeRequest,
  read: ReadPart,
  stream: Pick<MessageStream<unknown, pb.RangeStreamResponse>, "send" | "drained">,
  signal: AbortSignal,
): Promise<void> {
  const send = async (piece: Buffer) => {
    if (!stream.send(piece)) await stream.drained();
  };
  if (!isInOrder(request)) {
    const { kvs, ...last } = await read(request);
    return send(encodeRangePiece(kvs, last));
  }
  const limit = request.limit || Number.POSITIVE_INFINITY;
  let { key, revision = 0 } = request;
  let [sent, keys, count] = [0, FIRST_KEYS, 0];
  while (!signal.aborted) {
    const part = await read({ ...request, key, revision, limit: Math.min(keys, limit - sent) });
    const { kvs, header, more } = part;
    if (sent === 0) count = part.count;
    sent += kvs.length;
    if (!more || sent >= limit) {
      // Who did not name a revision learns by the header which one it was.
      const told = request.revision ? header : { ...header, revision: revision || header.revision };
      return send(encodeRangePiece(kvs, { header: told, more, count }));
    }
    revision ||= header.revision;
    key = Buffer.concat([kvs.at(-1)!.key, ZERO]);
    await send(encodeRangePiece(kvs));
    const bytes = kvs.reduce((sum, kv) => sum + kv.key.length + kv.value.length, 1);
    keys = Math.min(KEYS_MAX, Math.max(1, Math.round((kvs.length * PIECE_BYTES) / bytes)));
  }
}

/** Added to a key it is the next one that can be. */
const ZERO = Buffer.alloc(1);

/** Whether the range can be read key by key. */
function isInOrder(request: RangeRequest): boolean {
  const { rangeEnd, sortOrder = "none", sortTarget = "key", countOnly } = request;
  const isSorted = sortOrder === "none" || (sortOrder === "ascend" && sortTarget === "key");
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  const hasBounds = minModRevision || maxModRevision || minCreateRevision || maxCreateRevision;
  return rangeEnd !== undefined && isSorted && !countOnly && !hasBounds;
}
