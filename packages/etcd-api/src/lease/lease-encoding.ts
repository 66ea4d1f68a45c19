/** The bytes of the Lease service's responses that hold lists, in steps. */
import type { Steps } from "@quorate/base";
import type { LeaseId, LeaseStatus, ResponseHeader } from "@quorate/mvcc";
import { writeHeader } from "../kv/kv-encoding.ts";
import { MessageBuilder } from "../rpc/message-builder.ts";
import type { MessageParts } from "../rpc/message-parts.ts";

/** Protobuf tags: field number and wire type. */
const STATUS = { id: 0x10, ttl: 0x18, grantedTtl: 0x20, keys: 0x2a } as const;
const LEASES = { leases: 0x12, id: 0x08 } as const;
/** Bound: items of one step. */
const STEP_ITEMS = 1024;

/** A LeaseTimeToLiveResponse. */
export function* encodeLeaseStatus(header: ResponseHeader, lease: LeaseStatus): Steps<Buffer | MessageParts> {
  const message = new MessageBuilder();
  const head = message.item();
  writeHeader(head, header);
  head.idField(STATUS.id, lease.id);
  head.numberField(STATUS.ttl, lease.ttlSeconds);
  head.numberField(STATUS.grantedTtl, lease.grantedTtlSeconds);
  for (const [at, key] of lease.keys.entries()) {
    message.item(key.length).bytesField(STATUS.keys, key);
    if ((at + 1) % STEP_ITEMS === 0) yield;
  }
  return message.finish();
}

/** A LeaseLeasesResponse. */
export function* encodeLeases(header: ResponseHeader, ids: readonly LeaseId[]): Steps<Buffer | MessageParts> {
  const message = new MessageBuilder();
  writeHeader(message.item(), header);
  for (const [at, id] of ids.entries()) {
    const item = message.item();
    const start = item.begin(LEASES.leases);
    item.idField(LEASES.id, id);
    item.end(start);
    if ((at + 1) % STEP_ITEMS === 0) yield;
  }
  return message.finish();
}
