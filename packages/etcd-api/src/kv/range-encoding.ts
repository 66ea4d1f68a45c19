/**
 * The bytes of a range's answer, written key by key as the store reads them, into blocks that are used again:
 * a large range leaves the collector neither objects nor megabytes.
 */

import { ProtoWriter } from "@quorate/base";
import { BLOCK_BYTES_MAX, takeBlock } from "@quorate/http2";
import type { RangeRequest, Store } from "@quorate/mvcc";
import { MessageParts } from "../rpc/message-parts.ts";
import { RANGE, writeHeader, writeRange } from "./kv-encoding.ts";

/** Bound: what a key's tag and length take. */
const KEY_OVERHEAD_BYTES = 6;

const scratch = new ProtoWriter();

/** Reads and encodes a range; throws what the store does. */
export function encodeRange(store: Store, request: RangeRequest): Buffer | MessageParts {
  const parts: Buffer[] = [];
  writeHeader(scratch.clear(), store.header());
  const rest = store.range(request, (bytes, start, end) => {
    if (scratch.length + end - start + KEY_OVERHEAD_BYTES > BLOCK_BYTES_MAX) parts.push(takePart());
    scratch.spanField(RANGE.kvs, bytes, start, end);
    return true;
  });
  writeRange(scratch, rest);
  return parts.length === 0 ? scratch.take() : new MessageParts([...parts, takePart()], true);
}

function takePart(): Buffer {
  if (scratch.length > BLOCK_BYTES_MAX) return scratch.take();
  const part = takeBlock(scratch.length).subarray(0, scratch.length);
  part.set(scratch.view);
  scratch.clear();
  return part;
}
