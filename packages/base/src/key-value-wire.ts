/** A key with its value as etcd's `mvccpb.KeyValue`: in responses, in backups and in the store's cache. */
import type { ProtoWriter } from "./proto-writer.ts";

/** The protobuf tags: field numbers with their wire types. */
const TAG = { key: 0x0a, create: 0x10, mod: 0x18, version: 0x20, value: 0x2a, lease: 0x30 } as const;
const NOTHING: Uint8Array = Buffer.alloc(0);

/** The fields of the message. */
export interface KeyValueFields {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly lease: bigint;
}

/** Without a tag and a length of their own. */
export function writeKeyValueFields(w: ProtoWriter, kv: KeyValueFields): ProtoWriter {
  w.bytesField(TAG.key, kv.key);
  w.numberField(TAG.create, kv.createRevision);
  w.numberField(TAG.mod, kv.modRevision);
  w.numberField(TAG.version, kv.version);
  w.bytesField(TAG.value, kv.value);
  w.idField(TAG.lease, kv.lease);
  return w;
}

/** Reads what `writeKeyValueFields` wrote at [start, end), and checks nothing. Key and value are views. */
export function readKeyValueFields(bytes: Buffer, start: number, end: number): KeyValueFields {
  const kv = { key: NOTHING, value: NOTHING, createRevision: 0, modRevision: 0, version: 0, lease: 0n };
  let at = start;
  while (at < end && bytes[at] !== TAG.lease) {
    const tag = bytes[at++];
    let number = bytes[at]! & 0x7f;
    for (let scale = 0x80; bytes[at++]! > 0x7f; scale *= 0x80) number += (bytes[at]! & 0x7f) * scale;
    if (tag === TAG.create) kv.createRevision = number;
    else if (tag === TAG.mod) kv.modRevision = number;
    else if (tag === TAG.version) kv.version = number;
    else {
      if (tag === TAG.key) kv.key = bytes.subarray(at, at + number);
      else kv.value = bytes.subarray(at, at + number);
      at += number;
    }
  }
  // The lease is the last field, and its highest bits come last.
  for (let last = end - 1; last > at; last--) kv.lease = (kv.lease << 7n) | BigInt(bytes[last]! & 0x7f);
  return kv;
}
