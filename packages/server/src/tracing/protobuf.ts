/** As much of protobuf as a span needs: fields are joined to messages, messages are fields again. */

/** A field of bytes, text or a message in pieces; nothing where it is empty. */
export function lengthField(id: number, value: string | Buffer | readonly Buffer[]): Buffer {
  const bytes =
    typeof value === "string" ? Buffer.from(value) : Buffer.isBuffer(value) ? value : Buffer.concat(value);
  return bytes.length === 0 ? bytes : Buffer.concat([varint((id << 3) | 2), varint(bytes.length), bytes]);
}

/** A field of a whole number that is not negative. */
export function numberField(id: number, value: number): Buffer {
  return Buffer.concat([varint(id << 3), varint(value)]);
}

/** A field of eight bytes. */
export function fixedField(id: number, value: bigint): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(value);
  return Buffer.concat([varint((id << 3) | 1), bytes]);
}

function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) | 0x80);
  return Buffer.from([...bytes, rest]);
}
