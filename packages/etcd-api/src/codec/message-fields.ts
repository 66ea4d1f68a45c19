/**
 * Protobuf messages of which only some fields are of interest, or of which the generated table knows
 * nothing.
 */
import protobuf from "protobufjs/minimal.js";
import "./message-codec.ts";

const WIRE = { varint: 0, bytes: 2 } as const;

/** A field of a message: numbers as they are on the wire, all else as bytes, which are a view. */
export type MessageField = readonly [id: number, value: bigint | Uint8Array];

/** The fields in their order; fixed-width ones are left out. Throws for what is truncated or no message. */
export function messageFields(message: Uint8Array): readonly MessageField[] {
  const reader = protobuf.Reader.create(message);
  const fields: MessageField[] = [];
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    const [id, type] = [tag >>> 3, tag & 7];
    if (type === WIRE.varint) fields.push([id, bigintOf(reader.uint64())]);
    else if (type === WIRE.bytes) fields.push([id, reader.bytes()]);
    else reader.skipType(type);
  }
  return fields;
}

function bigintOf({ low, high }: { readonly low: number; readonly high: number }): bigint {
  return (BigInt(high >>> 0) << 32n) | BigInt(low >>> 0);
}
