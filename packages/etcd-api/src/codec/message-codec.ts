/**
 * Protobuf messages by the generated table. A decoded message has every field: what is absent is its zero
 * value, an empty list, or undefined for messages and members of a oneof. 64-bit fields that name something
 * (leases, members) are bigint, the others numbers; a number beyond 2^53 loses its last digits, which no
 * revision or count ever reaches.
 *
 * Byte strings of a decoded message are views of its bytes.
 */

import { ProtoWriter } from "@quorate/base";
import Long from "long";
import protobuf from "protobufjs/minimal.js";
import { ENUMS, type FieldEntry, MESSAGES } from "../generated/etcd-messages.ts";
import type { MessageTypes } from "../generated/etcd-types.ts";

// Without it 64-bit fields would be read as doubles, before their two halves could be used.
protobuf.util.Long = Long;
protobuf.configure();

/** A message's full name. */
export type MessageName = keyof MessageTypes;

/** A message whose fields are all optional. */
export type Partially<Value> = Value extends Uint8Array | bigint | string | number | boolean | undefined
  ? Value
  : Value extends readonly (infer Item)[]
    ? readonly Partially<Item>[]
    : { readonly [Name in keyof Value]?: Partially<Value[Name]> };

/** A message to encode, or the bytes of one that is encoded already. */
export type Encodable<Name extends MessageName> = Partially<MessageTypes[Name]> | Uint8Array;

/** How one message is read and written. */
export interface MessageCodec<Name extends MessageName> {
  encode(message: Encodable<Name>): Buffer;
  decode(bytes: Uint8Array): MessageTypes[Name];
}

type Kind = "bool" | "bytes" | "string" | "int32" | "id" | "number" | "message";

/** A field, precompiled for the codec. */
export interface FieldPlan {
  readonly name: string;
  readonly id: number;
  readonly type: string;
  readonly kind: Kind;
  readonly unsigned: boolean;
  readonly repeated: boolean;
  readonly oneof: string | undefined;
  readonly wireType: number;
}

/** A message, precompiled for the codec; nested messages are compiled on first use. */
export interface MessagePlan {
  readonly fields: readonly FieldPlan[];
  readonly byId: readonly (FieldPlan | undefined)[];
  readonly byName: ReadonlyMap<string, FieldPlan>;
  /** Makes a message of zero values. */
  readonly empty: () => Loose;
}

type Loose = Record<string, unknown>;

/** As in the generator: bigint in the types. */
const ID_FIELDS = new Set(["lease", "ID", "cluster_id", "member_id", "memberID", "leader", "targetID"]);
const WIRE_VARINT = 0;
const WIRE_BYTES = 2;
const NO_BYTES = Buffer.alloc(0);
/** Bound: messages within messages; a txn in a txn costs two. */
const DEPTH_MAX = 100;

const scratch = new ProtoWriter();
const plans = new Map<string, MessagePlan>();

/** The plan of a message by its full name. */
export function planOf(name: string): MessagePlan {
  const known = plans.get(name);
  if (known) return known;
  const entries = MESSAGES[name];
  if (!entries) throw new Error(`no message is called ${name}`);
  const fields = Object.entries(entries).map(([field, entry]) => planField(field, entry));
  fields.sort((a, b) => a.id - b.id);
  const byId: (FieldPlan | undefined)[] = [];
  for (const field of fields) byId[field.id] = field;
  const plan = {
    fields,
    byId,
    byName: new Map(fields.map((field) => [field.name, field])),
    empty: makerOf(fields),
  };
  plans.set(name, plan);
  return plan;
}

/**
 * Generates an object literal per message: one site that copies objects of many shapes is megamorphic, and
 * costs more than decoding them. Safety: the names come from the generated table.
 */
function makerOf(fields: readonly FieldPlan[]): () => Loose {
  const properties = fields.map(({ name }, at) => `${JSON.stringify(name)}: zeros[${at}]`);
  return new Function("zeros", `return () => ({${properties.join()}});`)(fields.map(zeroOf));
}

function planField(name: string, entry: FieldEntry): FieldPlan {
  const kind = kindOf(name, entry.type);
  return {
    name,
    id: entry.id,
    type: entry.type,
    kind,
    unsigned: entry.type.startsWith("uint"),
    repeated: entry.repeated === true,
    oneof: entry.oneof,
    wireType: kind === "bytes" || kind === "string" || kind === "message" ? WIRE_BYTES : WIRE_VARINT,
  };
}

function kindOf(name: string, type: string): Kind {
  if (type === "bool" || type === "bytes" || type === "string") return type;
  if (type.endsWith("int64")) return ID_FIELDS.has(name) ? "id" : "number";
  return type.endsWith("int32") || type in ENUMS ? "int32" : "message";
}

function zeroOf({ kind, repeated, oneof }: FieldPlan): unknown {
  if (repeated) return [];
  if (oneof !== undefined || kind === "message") return undefined;
  switch (kind) {
    case "bool":
      return false;
    case "bytes":
      return NO_BYTES;
    case "string":
      return "";
    case "id":
      return 0n;
    default:
      return 0;
  }
}

/** The codec of a message by its full name. */
export function messageCodec<Name extends MessageName>(name: Name): MessageCodec<Name> {
  const plan = planOf(name);
  return {
    encode(message) {
      if (message instanceof Uint8Array) return Buffer.isBuffer(message) ? message : Buffer.from(message);
      writeMessage(scratch.clear(), plan, message as Loose);
      return scratch.take();
    },
    decode(bytes) {
      const reader = protobuf.Reader.create(bytes);
      return readMessage(reader, plan, bytes.length, 0) as unknown as MessageTypes[Name];
    },
  };
}

function writeMessage(writer: ProtoWriter, plan: MessagePlan, message: Loose): void {
  for (const field of plan.fields) {
    const value = message[field.name];
    if (value === undefined || value === null) continue;
    if (field.repeated) writeList(writer, field, value as readonly unknown[]);
    else if (field.oneof !== undefined || !isZero(field.kind, value)) writeField(writer, field, value);
  }
}

function isZero(kind: Kind, value: unknown): boolean {
  switch (kind) {
    case "bytes":
      return (value as Uint8Array).length === 0;
    case "id":
      return value === 0n;
    case "message":
      return false;
    default:
      return !value;
  }
}

function writeList(writer: ProtoWriter, field: FieldPlan, values: readonly unknown[]): void {
  if (values.length === 0) return;
  if (field.wireType === WIRE_BYTES) {
    for (const value of values) writeField(writer, field, value);
    return;
  }
  const start = writer.begin((field.id << 3) | WIRE_BYTES);
  for (const value of values) writeScalar(writer, field, value);
  writer.end(start);
}

function writeField(writer: ProtoWriter, field: FieldPlan, value: unknown): void {
  const tag = (field.id << 3) | field.wireType;
  if (field.kind !== "message") {
    writer.number(tag);
    writeScalar(writer, field, value);
    return;
  }
  const start = writer.begin(tag);
  writeMessage(writer, planOf(field.type), value as Loose);
  writer.end(start);
}

function writeScalar(writer: ProtoWriter, field: FieldPlan, value: unknown): void {
  switch (field.kind) {
    case "bool":
      writer.number(value ? 1 : 0);
      break;
    case "bytes":
      writer.bytes(value as Uint8Array);
      break;
    case "string":
      writer.bytes(Buffer.from(value as string));
      break;
    case "int32":
      writer.number(field.unsigned ? (value as number) >>> 0 : (value as number) | 0);
      break;
    case "number":
      writer.number(value as number);
      break;
    default:
      writer.id(BigInt(value as bigint));
  }
}

function readMessage(reader: protobuf.Reader, plan: MessagePlan, end: number, depth: number): Loose {
  if (depth > DEPTH_MAX) throw new RangeError("a message is nested too deeply");
  const message = plan.empty();
  while (reader.pos < end) {
    const tag = reader.uint32();
    const field = plan.byId[tag >>> 3];
    if (!field) {
      reader.skipType(tag & 7);
      continue;
    }
    if (field.oneof !== undefined) clearOneof(message, plan, field);
    readField(reader, field, message, tag & 7, depth);
  }
  if (reader.pos !== end) throw new RangeError("a message is longer than its length");
  return message;
}

function readField(
  reader: protobuf.Reader,
  field: FieldPlan,
  into: Loose,
  wireType: number,
  depth: number,
): void {
  if (field.repeated && wireType === WIRE_BYTES && field.wireType === WIRE_VARINT) {
    const end = reader.uint32() + reader.pos;
    while (reader.pos < end) push(into, field, readScalar(reader, field));
    return;
  }
  if (wireType !== field.wireType) {
    reader.skipType(wireType);
    return;
  }
  const value = field.kind === "message" ? readNested(reader, field, depth) : readScalar(reader, field);
  if (field.repeated) push(into, field, value);
  else into[field.name] = value;
}

function readNested(reader: protobuf.Reader, field: FieldPlan, depth: number): Loose {
  const length = reader.uint32();
  if (length > reader.len - reader.pos) throw new RangeError("a message is cut short");
  return readMessage(reader, planOf(field.type), reader.pos + length, depth + 1);
}

function push(into: Loose, field: FieldPlan, value: unknown): void {
  const list = into[field.name] as unknown[];
  // The empty list is shared by all messages.
  if (list.length === 0) into[field.name] = [value];
  else list.push(value);
}

/** In a oneof, the last field on the wire wins. */
function clearOneof(into: Loose, plan: MessagePlan, field: FieldPlan): void {
  for (const other of plan.fields) if (other.oneof === field.oneof) into[other.name] = undefined;
}

function readScalar(reader: protobuf.Reader, field: FieldPlan): unknown {
  switch (field.kind) {
    case "bool":
      return reader.bool();
    case "bytes":
      return reader.bytes();
    case "string":
      return reader.string();
    case "int32":
      return field.unsigned ? reader.uint32() : reader.int32();
    default: {
      const { low, high } = reader.int64() as unknown as { low: number; high: number };
      // Ids are unsigned throughout, though etcd declares some as int64: the bits are the same.
      if (field.kind === "id") return (BigInt(high >>> 0) << 32n) | BigInt(low >>> 0);
      return saturated((field.unsigned ? high >>> 0 : high) * 0x1_0000_0000 + (low >>> 0));
    }
  }
}

/**
 * The nearest safe integer. Compat: clients send the largest int64 for "no limit" and in compares. No count
 * or revision comes near the bound, so the result is the same, and the log holds only safe integers.
 */
export function saturated(integer: number): number {
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(integer, Number.MAX_SAFE_INTEGER));
}
