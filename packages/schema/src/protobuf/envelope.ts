/**
 * Whole objects in `application/vnd.kubernetes.protobuf`: the magic `k8s\0`, then a message that names the
 * kind and holds the object; lists put together from encoded items; frames of a watch.
 */
import { CodedError } from "@quorate/base";
import type { GroupVersionKind, JsonObject } from "@quorate/object";
import { apiVersionOf, parseApiVersion, type SchemaRegistry } from "../schema-registry.ts";
import { BackwardWriter } from "./backward-writer.ts";
import { decodeMessage } from "./decode-message.ts";
import { encodeMessage } from "./encode-message.ts";
import { badProtobuf, ForwardReader } from "./forward-reader.ts";

const MAGIC = Buffer.from("k8s\0", "latin1");
const NOTHING = Buffer.alloc(0);
const TAG_1_BYTES = 0x0a;
const TAG_2_BYTES = 0x12;
const TAG_3_BYTES = 0x1a;
const TAG_4_BYTES = 0x22;

/** Whether the bytes are an object in protobuf (and not, for example, JSON). */
export function isProtobuf(bytes: Uint8Array): boolean {
  return bytes.length >= MAGIC.length && MAGIC.every((byte, i) => bytes[i] === byte);
}

/** Whether a kind can be encoded: kinds without field numbers (Table, custom resources) can not. */
export function hasProtobuf(schema: SchemaRegistry, gvk: GroupVersionKind): boolean {
  return (schema.findType(gvk)?.proto.length ?? 0) > 0;
}

/** A whole object with magic and envelope. Its kind is `gvk`, whatever its own kind and apiVersion say. */
export function encodeProtobuf(schema: SchemaRegistry, gvk: GroupVersionKind, object: JsonObject): Buffer {
  const message = encodeMessage(schema.typeOf(gvk), object, (ref) => schema.resolve(ref));
  return wrapProtobuf(gvk, message);
}

/**
 * The message of an object (what `encodeMessage` gives, or `unwrapProtobuf`) with magic and envelope around
 * it.
 */
export function wrapProtobuf(gvk: GroupVersionKind, message: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(wrappedBytes(gvk, message));
  return endEnvelope(bytes, beginEnvelope(bytes, 0, gvk, message), message);
}

type Sized = Pick<Uint8Array, "length">;

function wrappedBytes(gvk: GroupVersionKind, { length }: Sized): number {
  return envelopeNames(gvk).length + itemHeadBytes(length) + length + ENVELOPE_TAIL.length;
}

/** Returns the place of the message. */
function beginEnvelope(bytes: Buffer, start: number, gvk: GroupVersionKind, message: Sized): number {
  const names = envelopeNames(gvk);
  bytes.set(names, start);
  // The message has the number in its envelope that items have in a list.
  return writeItemHead(bytes, start + names.length, message.length);
}

function endEnvelope(bytes: Buffer, at: number, message: Uint8Array): Buffer {
  bytes.set(message, at);
  bytes.set(ENVELOPE_TAIL, at + message.length);
  return bytes;
}

/** What follows the message in an envelope: encoding and type of the content, both empty. */
export const ENVELOPE_TAIL = Buffer.from([TAG_3_BYTES, 0, TAG_4_BYTES, 0]);

/** What comes before a message of so many bytes. */
function envelopeHead(gvk: GroupVersionKind, messageBytes: number): Buffer {
  const writer = new BackwardWriter();
  writer.unsigned(messageBytes);
  writer.byte(TAG_2_BYTES);
  writer.raw(envelopeNames(gvk));
  return writer.finish();
}

const knownNames = new WeakMap<GroupVersionKind, Uint8Array>();

/** The magic, and the part of an envelope that names the kind. */
export function envelopeNames(gvk: GroupVersionKind): Uint8Array {
  const known = knownNames.get(gvk);
  if (known !== undefined) return known;
  const writer = new BackwardWriter();
  writer.string(gvk.kind);
  writer.byte(TAG_2_BYTES);
  writer.string(apiVersionOf(gvk.group, gvk.version));
  writer.byte(TAG_1_BYTES);
  writer.delimit(0, TAG_1_BYTES);
  writer.raw(MAGIC);
  const names = new Uint8Array(writer.finish());
  knownNames.set(gvk, names);
  return names;
}

/** Splits an encoded object into its kind and its message. Throws CodedError `BadProtobuf`. */
export function unwrapProtobuf(bytes: Uint8Array): { apiVersion: string; kind: string; message: Buffer } {
  if (!isProtobuf(bytes)) {
    const prefix = [...MAGIC].join(" ");
    throw badProtobuf(`provided data does not appear to be a protobuf message, expected prefix [${prefix}]`);
  }
  if (bytes.length === MAGIC.length) throw badProtobuf("empty body");
  const reader = new ForwardReader(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length), MAGIC.length);
  let apiVersion = "";
  let kind = "";
  let message: Buffer = NOTHING;
  while (reader.at < reader.size) {
    const tag = reader.unsigned(reader.size);
    if (tag === TAG_1_BYTES) {
      const names = new ForwardReader(reader.bytes(reader.size));
      while (names.at < names.size) {
        const nameTag = names.unsigned(names.size);
        if (nameTag === TAG_1_BYTES) apiVersion = names.string(names.size);
        else if (nameTag === TAG_2_BYTES) kind = names.string(names.size);
        else names.skip(nameTag & 7, names.size);
      }
    } else if (tag === TAG_2_BYTES) {
      message = reader.bytes(reader.size);
    } else {
      reader.skip(tag & 7, reader.size);
    }
  }
  return { apiVersion, kind, message };
}

/**
 * Reads a whole object. `fallback` names the kind where the envelope does not. Throws CodedError:
 * `BadProtobuf` for what is no such encoding, `UnknownKind` for a kind that is not known. Throws a 413 where
 * its lists hold more than `listedObjectsMax` objects.
 */
export function decodeProtobuf(
  schema: SchemaRegistry,
  bytes: Uint8Array,
  fallback?: GroupVersionKind,
  listedObjectsMax?: number,
): JsonObject {
  const { apiVersion, kind, message } = unwrapProtobuf(bytes);
  const named = parseApiVersion(apiVersion);
  const isNamed = kind !== "" && apiVersion !== "" && named !== undefined;
  const gvk = isNamed ? { ...named, kind } : fallback;
  if (gvk === undefined)
    throw new CodedError("UnknownKind", "the protobuf message names no kind and apiVersion");
  const type = schema.typeOf(gvk);
  const resolve = (ref: string) => schema.resolve(ref);
  const object = { kind: gvk.kind, apiVersion: apiVersionOf(gvk.group, gvk.version) };
  return decodeMessage(type, new ForwardReader(message, 0, listedObjectsMax), resolve, object);
}

/** What surrounds the items of a list, and the bytes of all together. */
export interface ProtobufListFrame {
  readonly head: Buffer;
  readonly tail: Buffer;
  readonly length: number;
  /** For `writeItemHead`; absent: the usual one. */
  readonly itemTag?: number;
}

/** The most that `writeItemHead` writes. */
export const ITEM_HEAD_BYTES_MAX = 6;

/**
 * The frame of a list whose items are messages that were encoded before. Between head and tail comes each of
 * them behind its `writeItemHead`: the same bytes as encoding all at once.
 */
export function protobufListFrame(
  schema: SchemaRegistry,
  gvk: GroupVersionKind,
  metadata: JsonObject,
  items: readonly Sized[],
): ProtobufListFrame {
  const start = encodeMessage(schema.typeOf(gvk), { metadata }, (ref) => schema.resolve(ref));
  // Compat: in this one list the items are field 1, and the metadata is field 2.
  const isSwapped = gvk.group === "meta.k8s.io" && gvk.version === "v1beta1";
  if (isSwapped) start[0] = TAG_2_BYTES;
  let messageBytes = start.length;
  for (const { length } of items) messageBytes += itemHeadBytes(length) + length;
  const envelope = envelopeHead(gvk, messageBytes);
  return {
    head: Buffer.concat([envelope, start]),
    tail: ENVELOPE_TAIL,
    length: envelope.length + messageBytes + ENVELOPE_TAIL.length,
    ...(isSwapped && { itemTag: TAG_1_BYTES }),
  };
}

/** The bytes of a one-byte tag and of a length. */
export function itemHeadBytes(length: number): number {
  let bytes = 2;
  for (let rest = length; rest > 0x7f; rest = Math.floor(rest / 128)) bytes++;
  return bytes;
}

/** Writes the tag of `items` and the length of one; returns the place behind it. */
export function writeItemHead(into: Buffer, at: number, length: number, tag = TAG_2_BYTES): number {
  into[at] = tag;
  return writeVarint(into, at + 1, length);
}

/** Returns the place behind it. */
export function writeVarint(into: Buffer, at: number, value: number): number {
  let place = at;
  let rest = value;
  for (; rest > 0x7f; rest = Math.floor(rest / 128)) into[place++] = (rest % 128) | 0x80;
  into[place++] = rest;
  return place;
}

/** A frame of a protobuf watch: four bytes of length (big endian), then the event with its object. */
export function encodeWatchFrame(eventType: string, gvk: GroupVersionKind, message: Uint8Array): Buffer {
  const frame = watchFrameHead(eventType, gvk, message, message.length + ENVELOPE_TAIL.length);
  return endEnvelope(frame, frame.length - ENVELOPE_TAIL.length - message.length, message);
}

/** What precedes the message in such a frame, followed by `room` unset bytes. ENVELOPE_TAIL ends a frame. */
export function watchFrameHead(eventType: string, gvk: GroupVersionKind, message: Sized, room = 0): Buffer {
  const objectBytes = wrappedBytes(gvk, message);
  const rawBytes = itemHeadBytes(objectBytes) + objectBytes;
  const eventBytes = 2 + eventType.length + itemHeadBytes(rawBytes) + rawBytes;
  const frame = Buffer.allocUnsafe(4 + eventBytes - message.length - ENVELOPE_TAIL.length + room);
  let at = frame.writeUInt32BE(eventBytes);
  frame[at++] = TAG_1_BYTES;
  frame[at++] = eventType.length;
  at = writeItemHead(frame, at + frame.write(eventType, at, "latin1"), rawBytes);
  frame[at++] = TAG_1_BYTES;
  beginEnvelope(frame, writeVarint(frame, at, objectBytes), gvk, message);
  return frame;
}

/** The metadata is field 1 of every kind: a tag, a varint length, the bytes. Reads only tag and length. */
export function endOfMetadata(message: Uint8Array): number {
  let length = 0;
  for (let at = 1, factor = 1; ; at++, factor *= 128) {
    const byte = message[at]!;
    length += (byte & 0x7f) * factor;
    if (!(byte > 0x7f)) return at + 1 + length;
  }
}
