/**
 * The konnectivity protocol: protobuf messages of the service `ProxyService`, each with a type and one
 * content, in gRPC's framing.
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
const ENVELOPE_BYTES = 5;
/** Bound: of a message, as gRPC's default. */
const MESSAGE_BYTES_MAX = 4 * 1024 * 1024;

/** Fields of a content by their numbers. */
export type PacketFields = ReadonlyMap<number, number | Buffer>;

/** A packet with its envelope; absent fields are left out. */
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
  const message = writer.ldelim().finish();
  const envelope = Buffer.alloc(ENVELOPE_BYTES);
  envelope.writeUInt32BE(message.length, 1);
  return Buffer.concat([envelope, message]);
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

/** Parses a stream of framed packets. Throws if it is malformed. */
export class PacketReader {
  readonly #take: (type: number, fields: PacketFields) => void;
  #rest: Buffer = Buffer.alloc(0);

  constructor(take: (type: number, fields: PacketFields) => void) {
    this.#take = take;
  }

  read(chunk: Buffer): void {
    let rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    while (rest.length >= ENVELOPE_BYTES) {
      const end = ENVELOPE_BYTES + rest.readUInt32BE(1);
      if (end > MESSAGE_BYTES_MAX) throw new Error("a packet of the proxy is too large");
      if (rest.length < end) break;
      const fields = readFields(rest.subarray(ENVELOPE_BYTES, end));
      const type = Number(fields.get(1) ?? 0);
      const content = fields.get(CONTENT_FIELDS[type] ?? 0);
      this.#take(type, Buffer.isBuffer(content) ? readFields(content) : new Map());
      rest = rest.subarray(end);
    }
    this.#rest = rest;
  }
}
