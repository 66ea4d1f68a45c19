/**
 * The bytes of watch messages. Events are encoded once a batch and shared by all watches that are given it; a
 * message is those bytes after a short header, since protobuf lets fields come in any order and number.
 */

import { ProtoWriter } from "@quorate/base";
import type { Change, ResponseHeader, WatchBatch } from "@quorate/mvcc";
import { writeHeader, writeKeyValue } from "../kv/kv-encoding.ts";
import { MessageParts } from "../rpc/message-parts.ts";

/** Protobuf tags: field number and wire type. */
const RESPONSE = { watchId: 0x10, fragment: 0x38, events: 0x5a } as const;
const EVENT = { type: 0x08, kv: 0x12, prevKv: 0x1a } as const;
/** Bound: what an event's numbers, tags and lengths take. */
const EVENT_OVERHEAD_BYTES = 64;

const scratch = new ProtoWriter();
/** The watches that share a batch are given it one right after the other. */
let last: EncodedBatch | undefined;
let lastSplit: { batch: WatchBatch; partBytes: number; parts: readonly Buffer[] } | undefined;
let lastJoined = { parts: [] as readonly Buffer[], whole: Buffer.alloc(0) };

function writeEvent({ type, kv, prevKv }: Change): void {
  const start = scratch.begin(RESPONSE.events);
  scratch.numberField(EVENT.type, type === "delete" ? 1 : 0);
  writeKeyValue(scratch, kv, EVENT.kv);
  if (prevKv) writeKeyValue(scratch, prevKv, EVENT.prevKv);
  scratch.end(start);
}

/** A batch with its `events`, encoded. */
export interface EncodedBatch {
  readonly batch: WatchBatch;
  readonly events: Buffer;
  /** Of a large revision: the events before these, and how many they are. */
  readonly earlier?: EarlierEvents;
}

/** The parts of a large revision that have come so far. */
export interface EarlierEvents {
  readonly parts: Buffer[];
  count: number;
  bytes: number;
}

/** The bytes of all events of a batch. */
export function sizeOf({ events, earlier }: EncodedBatch): number {
  return events.length + (earlier?.bytes ?? 0);
}

/** The same for all watches that share the batch. */
export function encodeBatch(batch: WatchBatch): EncodedBatch {
  if (last?.batch === batch) return last;
  scratch.clear();
  for (const change of batch.changes) writeEvent(change);
  last = { batch, events: scratch.take() };
  return last;
}

/** The events of a batch in parts of about `partBytes`, at least one event each. */
export function splitEvents(batch: WatchBatch, partBytes: number): readonly Buffer[] {
  if (lastSplit?.batch === batch && lastSplit.partBytes === partBytes) return lastSplit.parts;
  const parts: Buffer[] = [];
  scratch.clear();
  for (const change of batch.changes) {
    const { kv, prevKv } = change;
    const bytes = kv.key.length + kv.value.length + (prevKv ? prevKv.key.length + prevKv.value.length : 0);
    if (scratch.length > 0 && scratch.length + bytes + EVENT_OVERHEAD_BYTES > partBytes) {
      parts.push(scratch.take());
    }
    writeEvent(change);
  }
  lastSplit = { batch, partBytes, parts: [...parts, scratch.take()] };
  return lastSplit.parts;
}

/** The events of several batches as one run of bytes, the same for all watches that send these together. */
export function joined(events: readonly Buffer[]): Buffer {
  if (events.length === 1) return events[0]!;
  const { parts } = lastJoined;
  if (parts.length !== events.length || parts.some((part, at) => part !== events[at]))
    lastJoined = { parts: events, whole: Buffer.concat(events) };
  return lastJoined.whole;
}

/** A whole message, of which `events` stay parts.  */
export function watchBytes(
  header: ResponseHeader,
  watchId: number,
  events: readonly Buffer[],
  fragment = false,
): MessageParts {
  writeHeader(scratch.clear(), header);
  scratch.numberField(RESPONSE.watchId, watchId);
  scratch.numberField(RESPONSE.fragment, fragment ? 1 : 0);
  return new MessageParts([scratch.take(), ...events]);
}
