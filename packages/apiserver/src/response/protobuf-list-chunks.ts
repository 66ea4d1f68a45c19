/**
 * The body of a list in protobuf, put together from the encoded items in large pieces, as `list-chunks.ts`
 * does for JSON: a list is never in memory as a whole.
 */
import { takeBlock } from "@quorate/http2";
import type { ByteSource } from "@quorate/registry";
import { ITEM_HEAD_BYTES_MAX, type ProtobufListFrame, writeItemHead } from "@quorate/schema";
import { PIECE_BYTES_MAX } from "./bulk-lane.ts";

/** Larger items are sent from the cache without copying, except deltas, which fit a piece. */
const COPIED_BYTES_MAX = PIECE_BYTES_MAX / 4;

/** The chunks are pooled blocks, which the caller must release. */
export function* protobufListChunks(
  { head, tail, itemTag }: Omit<ProtobufListFrame, "length">,
  messages: readonly ByteSource[],
): Generator<Buffer> {
  let chunk = takeBlock(PIECE_BYTES_MAX);
  let at = head.copy(chunk);
  for (const message of messages) {
    const isCopied = message.length <= COPIED_BYTES_MAX || !Buffer.isBuffer(message);
    const copied = isCopied ? message.length : 0;
    if (at + ITEM_HEAD_BYTES_MAX + copied + tail.length > PIECE_BYTES_MAX) {
      yield chunk.subarray(0, at);
      chunk = takeBlock(PIECE_BYTES_MAX);
      at = 0;
    }
    at = writeItemHead(chunk, at, message.length, itemTag);
    if (isCopied) {
      at += message.copy(chunk, at);
      continue;
    }
    yield chunk.subarray(0, at);
    yield message;
    chunk = takeBlock(PIECE_BYTES_MAX);
    at = 0;
  }
  at += tail.copy(chunk, at);
  yield chunk.subarray(0, at);
}
