/** The bytes of a range's response, written key by key as the store reads them. */

import type { Steps } from "@quorate/base";
import type { RangeRequest, RangeResponse, Store } from "@quorate/mvcc";
import { MessageBuilder } from "../rpc/message-builder.ts";
import type { MessageParts } from "../rpc/message-parts.ts";
import { RANGE, writeHeader, writeRange } from "./kv-encoding.ts";

/** Reads and encodes a range in one piece, as one key is; throws what the store does. */
export function encodeRange(store: Store, request: RangeRequest): Buffer | MessageParts {
  const message = beginRange(store);
  return finishRange(message, store.range(request, keysInto(message, RANGE.kvs)));
}

/** As `encodeRange`, in steps. */
export function* encodeRangeInSteps(store: Store, request: RangeRequest): Steps<Buffer | MessageParts> {
  const message = beginRange(store);
  return finishRange(message, yield* store.reads.range(request, keysInto(message, RANGE.kvs)));
}

/** Writes the keys that the store lends it as fields with that tag. */
export function keysInto(message: MessageBuilder, tag: number) {
  return (bytes: Buffer, start: number, end: number): boolean => {
    message.item(end - start).spanField(tag, bytes, start, end);
    return true;
  };
}

function beginRange(store: Store): MessageBuilder {
  const message = new MessageBuilder();
  writeHeader(message.item(), store.header());
  return message;
}

function finishRange(message: MessageBuilder, response: RangeResponse): Buffer | MessageParts {
  writeRange(message.item(), response);
  return message.finish();
}
