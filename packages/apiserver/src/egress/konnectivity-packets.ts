/**
 * The konnectivity protocol: protobuf messages of the service `ProxyService`, each with a type and one
 * content.
 */
import protobuf from "protobufjs/minimal.js";

/** Packet types, which also determine the field number of the content. */
export const PACKET = { DIAL_REQ: 0, DIAL_RSP: 1, CLOSE_REQ: 2, CLOSE_RSP: 3, DATA: 4, DIAL_CLS: 5 } as const;

const CONTENT_FIELDS: Readonly<Record<number, number>> = {
  [PACKET.DIAL_REQ]: 2,
  [PACKET.DIAL_RSP]: 3,
  [PACKET.DATA]: 4,
  [PACKET.CLOSE_REQ]: 5,
  [PACKET.CLOSE_RSP]: 6,
  [PACKET.DIAL_CLS]: 7,
};
const WIRE_VARINT = 0;
const WIRE_BYTES = 2;

/** Fields of a content by their numbers. */
export type PacketFields = ReadonlyMap<number, number | Buffer>;

/** Encodes a packet; absent fields are left out. */
export function packet(
  type: number,
  fields: readonly (readonly [number, number | string | Buffer])[],
): Buffer {
  const writer = protobuf.Writer.create();
  if (type !== 0) writer.uint32((1 << 3) | WIRE_VARINT).int32(type);
  writer.uint32((CONTENT_FIELDS[type]! << 3) | WIRE_BYTES).fork();
  for (const [id, value] of fields) {
    if (typeof value === "number") writer.uint32((id << 3) | WIRE_VARINT).int64(value);
    else writer.uint32((id << 3) | WIRE_BYTES).bytes(Buffer.from(value));
  }
  return writer.ldelim().finish() as Buffer;
}

function readFields(bytes: Uint8Array): PacketFields {
  const reader = protobuf.Reader.create(bytes);
  const fields = new Map<number, number | Buffer>();
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    if ((tag & 7) === WIRE_VARINT) fields.set(tag >>> 3, Number(String(reader.int64())));
    else if ((tag & 7) === WIRE_BYTES) fields.set(tag >>> 3, Buffer.from(reader.bytes()));
    else reader.skipType(tag & 7);
  }
  return fields;
}

/** A decoded packet. */
export interface Packet {
  readonly type: number;
  readonly fields: PacketFields;
}

/** Throws if it is malformed. */
export function readPacket(message: Buffer): Packet {
  const outer = readFields(message);
  const type = Number(outer.get(1) ?? 0);
  const content = outer.get(CONTENT_FIELDS[type] ?? 0);
  return { type, fields: Buffer.isBuffer(content) ? readFields(content) : new Map() };
}
