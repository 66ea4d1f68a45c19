/**
 * A protobuf message as the normalised object of its type, the same that `checkObject` gives for JSON: any
 * order of fields, unknown ones ignored, the last of a repeated scalar wins, lists of numbers packed or not.
 */
import {
  formatDuration,
  type JsonObject,
  type JsonValue,
  jsonDouble,
  parseFieldSet,
  parseJson,
  QuantityError,
  rememberRawExtension,
  setOwn,
} from "@quorate/object";
import { DecodeError } from "../decode/decode-error.ts";
import { quantityText } from "../decode/quantity-text.ts";
import { timeErrorText } from "../decode/time-error.ts";
import { formatMicroseconds, formatSeconds, parseInstant } from "../decode/time-text.ts";
import * as plan from "../decode/type-plan.ts";
import { FIELDS_V1, RAW_EXTENSION, type TypeTable } from "../kind.ts";
import { badProtobuf, ForwardReader } from "./forward-reader.ts";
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

/** Bound: messages nested deeper than this are rejected (only JSONSchemaProps can nest at all). */
const DEPTH_MAX = 1000;
const LAZY_BYTES_MIN = 192;
const TAG_1_BYTES = 0x0a;
/** From the year 1970 to the year 9999. */
const USUAL_SECONDS_MAX = 253_402_300_799;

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
  return new MessageDecoder(reader).struct(protoPlanOf(type, resolve), reader.size, object);
}

/** Decodes values at the position of its reader. */
export class MessageDecoder {
  readonly #reader: ForwardReader;
  readonly #isLazy: boolean;
  /** The fields that have been read of each open struct, in JSON's order. */
  readonly #values: (JsonValue | LazyField | undefined)[] = [];
  #top = 0;
  #depth = 0;

  /** `isLazy`: large fields become lazy ones. Only for a message that `encodeMessage` wrote. */
  constructor(reader: ForwardReader, isLazy = false) {
    this.#reader = reader;
    this.#isLazy = isLazy;
  }

  /** The struct that ends at `end`. */
  struct({ message, json }: ProtoPlan, end: number, out: JsonObject): JsonObject {
    if (++this.#depth > DEPTH_MAX) throw badProtobuf("proto: message nested too deep");
    const { fields } = json;
    const values = this.#values;
    const base = this.#top;
    this.#top += fields.length;
    for (let i = base; i < this.#top; i++) values[i] = undefined;
    this.#readFields(message, end, base);
    for (let i = 0; i < fields.length; i++) {
      const value = values[base + i];
      const field = fields[i]!;
      if (value === undefined || value === null) {
        if (field.always) out[field.name] = field.zero();
      } else if (typeof value !== "object") {
        if (value || !field.omitsZero) out[field.name] = value;
      } else if (value instanceof LazyField) defineLazily(out, field.name, value);
      else if (field.code === plan.MAP) out[field.name] = inKeyOrder(value as JsonObject);
      else if (!field.omitsZero || (value as JsonValue[]).length > 0) out[field.name] = value;
    }
    this.#top = base;
    this.#depth--;
    return out;
  }

  /** One field of the message that ends at `end`; undefined where the normalised object has none. */
  field(field: ProtoField, end: number): JsonValue | undefined {
    const byNumber: ProtoField[] = [];
    byNumber[field.tag >>> 3] = field;
    this.#top = field.index + 1;
    this.#values[field.index] = undefined;
    this.#readFields({ entries: [field], byNumber }, end, 0);
    const value = (this.#values[field.index] as JsonValue | undefined) ?? undefined;
    if (value === undefined) return field.plan.always ? field.plan.zero() : undefined;
    return value || !field.plan.omitsZero ? value : undefined;
  }

  #readFields({ byNumber }: ProtoMessage, end: number, base: number): void {
    const reader = this.#reader;
    while (reader.at < end) {
      const start = reader.at;
      const tag = reader.unsigned(end);
      const number = tag >>> 3;
      const entry = number < byNumber.length ? byNumber[number] : undefined;
      if (entry === undefined) reader.skip(tag & 7, end);
      else if (entry.embedded !== undefined) {
        if (tag !== entry.tag) throw wrongWire(tag, "");
        this.#readFields(entry.embedded, reader.endOfValue(end), base);
      } else if (this.#isLazy && this.#defer(entry, start, end, base + entry.index)) continue;
      else if (entry.isRepeated) this.#readItem(entry, tag, end, base + entry.index);
      else if (tag === entry.tag) this.#values[base + entry.index] = this.#value(entry.value, end);
      else throw wrongWire(tag, entry.plan.name);
    }
  }

  /** Makes a lazy field of the one whose first tag is at `start`, if it is large. */
  #defer(field: ProtoField, start: number, end: number, slot: number): boolean {
    const { code } = field.value.elem ?? field.value;
    // The outermost call is that of a lazy field which is being read.
    if (this.#depth === 0 || this.#values[slot] !== undefined) return false;
    if (code !== plan.STRUCT && code !== plan.RAW) return false;
    const reader = this.#reader;
    const resume = reader.at;
    const until = reader.endOfRun(field.tag, end);
    const isLarge = until - start >= LAZY_BYTES_MIN;
    reader.at = isLarge ? until : resume;
    if (!isLarge) return false;
    this.#values[slot] = new LazyField(reader.between(start, until), (bytes) =>
      new MessageDecoder(new ForwardReader(bytes), true).field(field, bytes.length),
    );
    return true;
  }

  #readItem(field: ProtoField, tag: number, end: number, slot: number): void {
    const reader = this.#reader;
    const elem = field.value.elem!;
    const isMap = field.value.code === plan.MAP;
    if (tag !== field.tag && (isMap || (tag & 7) !== DELIMITED)) throw wrongWire(tag, field.plan.name);
    const items = this.#values[slot] ?? (isMap ? {} : []);
    this.#values[slot] = items;
    if (isMap) this.#readEntry(elem, reader.endOfValue(end), items as JsonObject);
    else if (tag === field.tag) {
      if (elem.code === plan.STRUCT) reader.countListedObject();
      (items as JsonValue[]).push(this.#value(elem, end));
    } else {
      const until = reader.endOfValue(end);
      while (reader.at < until) (items as JsonValue[]).push(this.#value(elem, until));
    }
  }

  #readEntry(elem: ProtoValue, end: number, map: JsonObject): void {
    const reader = this.#reader;
    let key = "";
    let value: JsonValue = null;
    while (reader.at < end) {
      const tag = reader.unsigned(end);
      if (tag === TAG_1_BYTES) key = reader.string(end);
      else if (tag === 16 + elem.wire) value = this.#value(elem, end);
      else reader.skip(tag & 7, end);
    }
    setOwn(map, key, value ?? elem.plan.zero());
  }

  #value(of: ProtoValue, end: number): JsonValue {
    const reader = this.#reader;
    switch (of.code) {
      case plan.STRING:
        return reader.string(end);
      case plan.STRUCT:
        return this.struct(of.struct, reader.endOfValue(end), {});
      case plan.LIST:
        return this.#wrappedList(of.elem!, reader.endOfValue(end));
      case plan.UNION:
        return this.#union(of, reader.endOfValue(end));
      default:
        return readScalar(reader, of, end);
    }
  }

  #wrappedList(elem: ProtoValue, end: number): JsonValue[] {
    const reader = this.#reader;
    const list: JsonValue[] = [];
    while (reader.at < end) {
      const tag = reader.unsigned(end);
      if (tag >>> 3 === 1) list.push(this.#value(elem, end));
      else reader.skip(tag & 7, end);
    }
    return list;
  }

  #union(of: ProtoValue, end: number): JsonValue {
    const reader = this.#reader;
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
        const object = this.struct(of.struct, reader.endOfValue(end), {});
        if (kind === "schemaOrArray" && number === 2) list.push(object);
        else schema = object;
      }
    }
    return schema ?? (kind === "schemaOrBool" ? isAllowed : list);
  }
}

function wrongWire(tag: number, name: string): Error {
  return badProtobuf(`proto: wrong wireType = ${tag & 7} for field ${name}`);
}

function inKeyOrder(map: JsonObject): JsonObject {
  const keys = Object.keys(map);
  if (keys.every((key, at) => at === 0 || keys[at - 1]! < key)) return map;
  const sorted: JsonObject = {};
  for (const key of keys.sort()) setOwn(sorted, key, map[key]!);
  return sorted;
}

/** A value that is no string, struct, list, map or union. */
export function readScalar(reader: ForwardReader, { code, plan: of }: ProtoValue, end: number): JsonValue {
  switch (code) {
    case plan.BOOL:
      return reader.integer(end) !== 0;
    case plan.INT:
      return of.table.type === "int64" ? reader.integer(end) : reader.int32(end);
    case plan.DOUBLE:
      return jsonDouble(reader.double(end));
    case plan.BYTES:
      return reader.base64(end);
    case plan.TIME:
    case plan.MICRO_TIME:
      return readTime(reader, reader.endOfValue(end), code === plan.MICRO_TIME);
    case plan.QUANTITY:
      return readQuantity(reader, reader.endOfValue(end));
    case plan.INT_OR_STRING:
      return readIntOrString(reader, reader.endOfValue(end));
    case plan.DURATION:
      return formatDuration(readNumbers(reader, reader.endOfValue(end)).first);
    default:
      return readRaw(readText(reader, reader.endOfValue(end)), of.table.ref);
  }
}

/** Field 1 of a message, a string. */
function readText(reader: ForwardReader, end: number): string {
  let text = "";
  while (reader.at < end) {
    const tag = reader.unsigned(end);
    if (tag === TAG_1_BYTES) text = reader.string(end);
    else reader.skip(tag & 7, end);
  }
  return text;
}

/** Fields 1 and 2 of a message, both varints. */
function readNumbers(reader: ForwardReader, end: number): { first: number; second: number } {
  let first = 0;
  let second = 0;
  while (reader.at < end) {
    const tag = reader.unsigned(end);
    if (tag === 8) first = Number(reader.integer(end));
    else if (tag === 16) second = Number(reader.integer(end));
    else reader.skip(tag & 7, end);
  }
  return { first, second };
}

function readTime(reader: ForwardReader, end: number, isMicro: boolean): string | null {
  if (reader.at === end) return null;
  const { first: seconds, second } = readNumbers(reader, end);
  const nanos = isMicro ? second : 0;
  const text = isMicro ? formatMicroseconds({ seconds, nanos }) : formatSeconds(seconds);
  if (seconds >= 0 && seconds <= USUAL_SECONDS_MAX && nanos >= 0 && nanos < 1e9) return text;
  if (parseInstant(text)?.seconds === seconds && text.length === (isMicro ? 27 : 20)) return text;
  throw new DecodeError(timeErrorText(text, isMicro), "");
}

function readQuantity(reader: ForwardReader, end: number): string {
  try {
    return quantityText(readText(reader, end) || "0");
  } catch (error) {
    throw error instanceof QuantityError ? new DecodeError(error.message, "") : error;
  }
}

function readIntOrString(reader: ForwardReader, end: number): string | number {
  let isText = false;
  let number = 0;
  let text = "";
  while (reader.at < end) {
    const tag = reader.unsigned(end);
    if (tag >>> 3 === 1) isText = reader.integer(end) === 1;
    else if (tag >>> 3 === 2) number = reader.int32(end);
    else if (tag >>> 3 === 3) text = reader.string(end);
    else reader.skip(tag & 7, end);
  }
  return isText ? text : number;
}

function readRaw(text: string, type: string | undefined): JsonValue {
  if (text === "") return null;
  try {
    if (type === FIELDS_V1) return parseFieldSet(text);
    const value = parseJson(text);
    if (type === RAW_EXTENSION) rememberRawExtension(value, text);
    return value;
  } catch {
    throw badProtobuf("an embedded object is no JSON");
  }
}
