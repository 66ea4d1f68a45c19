/**
 * The bytes of a range's answer, written key by key as the store reads them, into blocks that are used again:
 * a large range leaves the collector neither objects nor megabytes.
 */

import { ProtoWriter } from "@quorate/base";
import { BLOCK_BYTES_MAX, takeBlock } from "@quorate/http2";
import type { RangeRequest, Store } from "@quorate/mvcc";
import { MessageParts } from "../rpc/message-parts.ts";
import { RANGE, writeHeader, writeKeyValue, writeRange } from "./kv-encoding.ts";

/** Bound: what a key's numbers, tags and lengths take. */
const KEY_OVERHEAD_BYTES = 64;

const scratch = new ProtoWriter();

/** Reads and encodes a range; throws what the store does. */
export function encodeRange(store: Store, request: RangeRequest): Buffer | MessageParts {
  const parts: Buffer[] = [];
  writeHeader(scratch.clear(), store.header());
  const makeRoom = (bytes: number): void => {
    if (scratch.length + bytes + KEY_OVERHEAD_BYTES > BLOCK_BYTES_MAX) parts.push(takePart());
  };
  const { kvs, more, count } = store.range(request, (bytes, start, end) => {
    makeRoom(end - start);
    scratch.spanField(RANGE.kvs, bytes, start, end);
    return true;
  });
  for (const kv of kvs) {
    makeRoom(kv.key.length + kv.value.length);
    writeKeyValue(scratch, kv);
  }
  writeRange(scratch, { kvs: [], more, count });
  return parts.length === 0 ? scratch.take() : new MessageParts([...parts, takePart()], true);
}

function takePart(): Buffer {
  if (scratch.length > BLOCK_BYTES_MAX) return scratch.take();
  const part = takeBlock(scratch.length).subarray(0, scratch.length);
  part.set(scratch.view);
  scratch.clear();
  return part;
}
