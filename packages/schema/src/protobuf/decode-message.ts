/**
 * A protobuf message as the normalised object of its type, the same that `checkObject` gives for JSON: any
 * order of fields, unknown ones ignored, the last of a repeated scalar wins, lists of numbers packed or not.
 * Each struct has a generated reader (`generate-reader.ts`); what those share is here.
 */
import { type JsonObject, type JsonValue, setOwn } from "@quorate/object";
import * as plan from "../decode/type-plan.ts";
import type { TypeTable } from "../kind.ts";
import { badProtobuf, ForwardReader } from "./forward-reader.ts";
import {
  type FieldReader,
  generateFieldReader,
  generateStructReader,
  type ReaderImports,
  type StructReader,
} from "./generate-reader.ts";
import { defineLazily, LazyField } from "./lazy-fields.ts";
import {
  DELIMITED,
  type ProtoField,
  type ProtoMessage,
  type ProtoPlan,
  type ProtoValue,
  protoPlanOf,
  VARINT,
} from "./proto-plan.ts";
import { readScalar } from "./read-scalar.ts";

/** Bound: messages nested deeper than this are rejected (only JSONSchemaProps can nest at all). */
const DEPTH_MAX = 1000;
const LAZY_BYTES_MIN = 192;
const TAG_1_BYTES = 0x0a;

const structReaders = new WeakMap<ProtoPlan, StructReader>();
const fieldReaders = new WeakMap<ProtoField, FieldReader>();

/**
 * Reads a whole message, into `object` where one is given. Throws CodedError `BadProtobuf`, and DecodeError
 * for a quantity or time that is none.
 */
export function decodeMessage(
  type: TypeTable,
  bytes: Buffer | ForwardReader,
  resolve: plan.Resolve,
  object: JsonObject = {},
): JsonObject {
  const reader = bytes instanceof ForwardReader ? bytes : new ForwardReader(bytes);
  return structReaderOf(protoPlanOf(type, resolve))(reader, reader.size, object, 0);
}

/** The reader of a struct, generated on the first call. */
export function structReaderOf(struct: ProtoPlan): StructReader {
  let read = structReaders.get(struct);
  if (read === undefined) {
    read = generateStructReader(struct, IMPORTS);
    structReaders.set(struct, read);
  }
  return read;
}

/** One field of the message that ends at `end`; undefined where the normalised object has none. */
export function readField(reader: ForwardReader, field: ProtoField, end: number): JsonValue | undefined {
  let read = fieldReaders.get(field);
  if (read === undefined) {
    read = generateFieldReader(field, IMPORTS);
    fieldReaders.set(field, read);
  }
  const value = read(reader, end, 0) ?? undefined;
  if (value === undefined) return field.plan.always ? field.plan.zero() : undefined;
  return value || !field.plan.omitsZero ? value : undefined;
}

const IMPORTS: ReaderImports = {
  structReaderOf,
  readValue,
  readScalar,
  readEntry,
  skipUnknown,
  rejectRepeated,
  deferField,
  requireDepth,
  inKeyOrder,
  defineLazily,
  LazyField,
};

function requireDepth(depth: number): void {
  if (depth >= DEPTH_MAX) throw badProtobuf("proto: message nested too deep");
}

/** For a tag that no field has: throws if its number is that of one. */
function skipUnknown(reader: ForwardReader, { byNumber }: ProtoMessage, tag: number, end: number): void {
  if (tag >>> 3 === 0) throw badProtobuf(`proto: illegal tag 0 (wire type ${tag})`);
  const entry = byNumber[tag >>> 3];
  if (entry === undefined) reader.skip(tag & 7, end);
  else {
    const name = entry.embedded ? "" : entry.plan.name;
    throw badProtobuf(`proto: wrong wireType = ${tag & 7} for field ${name}`);
  }
}

/** Deviation: kube-apiserver merges the parts of such a message. No client sends them. */
function rejectRepeated(name: string): never {
  throw badProtobuf(`proto: field ${name} occurs more than once; send it as one message`);
}

/** Passes over the field whose first tag is at `start` if it is large, and makes it a lazy one. */
function deferField(reader: ForwardReader, field: ProtoField, start: number, end: number) {
  const resume = reader.at;
  const until = reader.endOfRun(field.tag, end);
  const isLarge = until - start >= LAZY_BYTES_MIN;
  reader.at = isLarge ? until : resume;
  if (!isLarge) return undefined;
  return new LazyField(reader.between(start, until), (bytes) =>
    readField(ForwardReader.lazy(bytes), field, bytes.length),
  );
}

/** The key and the value of a map's entry. */
function readEntry(reader: ForwardReader, elem: ProtoValue, end: number, map: JsonObject, depth: number) {
  const until = reader.endOfValue(end);
  let key = "";
  let value: JsonValue = null;
  while (reader.at < until) {
    const tag = reader.unsigned(until);
    if (tag === TAG_1_BYTES) key = reader.string(until);
    else if (tag === 16 + elem.wire && !elem.isSkipped) value = readValue(reader, elem, until, depth);
    else reader.skip(tag & 7, until);
  }
  setOwn(map, key, value ?? elem.plan.zero());
}

function readValue(reader: ForwardReader, of: ProtoValue, end: number, depth: number): JsonValue {
  switch (of.code) {
    case plan.STRING:
      return reader.string(end);
    case plan.STRUCT:
      return structReaderOf(of.struct)(reader, reader.endOfValue(end), {}, depth + 1);
    case plan.LIST:
      return readWrappedList(reader, of.elem!, reader.endOfValue(end), depth);
    case plan.UNION:
      return readUnion(reader, of, reader.endOfValue(end), depth);
    default:
      return readScalar(reader, of, end);
  }
}

function readWrappedList(reader: ForwardReader, elem: ProtoValue, end: number, depth: number): JsonValue[] {
  const list: JsonValue[] = [];
  while (reader.at < end) {
    const tag = reader.unsigned(end);
    if (tag >>> 3 === 1) list.push(readValue(reader, elem, end, depth));
    else reader.skip(tag & 7, end);
  }
  return list;
}

function readUnion(reader: ForwardReader, of: ProtoValue, end: number, depth: number): JsonValue {
  const kind = of.plan.table.type;
  const list: JsonValue[] = [];
  let isAllowed = false;
  let schema: JsonObject | undefined;
  while (reader.at < end) {
    const tag = reader.unsigned(end);
    const [number, wire] = [tag >>> 3, tag & 7];
    if (kind === "schemaOrBool" && number === 1 && wire === VARINT) isAllowed = reader.integer(end) !== 0;
    else if (wire !== DELIMITED || number > 2) reader.skip(wire, end);
    else if (kind === "schemaOrStrings" && number === 2) list.push(reader.string(end));
    else {
      const object = structReaderOf(of.struct)(reader, reader.endOfValue(end), {}, depth + 1);
      if (kind === "schemaOrArray" && number === 2) list.push(object);
      else schema = schema === undefined ? object : rejectRepeated("schema");
    }
  }
  return schema ?? (kind === "schemaOrBool" ? isAllowed : list);
}

function inKeyOrder(map: JsonObject): JsonObject {
  const keys = Object.keys(map);
  if (keys.every((key, at) => at === 0 || keys[at - 1]! < key)) return map;
  const sorted: JsonObject = {};
  for (const key of keys.sort()) setOwn(sorted, key, map[key]!);
  return sorted;
}
