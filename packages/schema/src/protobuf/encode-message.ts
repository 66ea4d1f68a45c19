/**
 * An object as a protobuf message, byte for byte as kube-apiserver's generated code writes it: plain scalars,
 * strings and structs always (zero where absent), pointers, lists and maps only when they are there, fields
 * ascending, map entries by key. Each struct has a generated writer (`generate-writer.ts`); what those share
 * is here.
 */
import {
  type JsonObject,
  type JsonValue,
  objectJson,
  parseDuration,
  rawExtensionText,
  sharedFieldSetText,
  ZERO_TIME,
} from "@quorate/object";
import { parseInstant } from "../decode/time-text.ts";
import * as plan from "../decode/type-plan.ts";
import { RAW_EXTENSION, type TypeTable } from "../kind.ts";
import { BackwardWriter } from "./backward-writer.ts";
import { generateStructWriter, type StructWriter } from "./generate-writer.ts";
import { hasLazyFields, untouchedField } from "./lazy-fields.ts";
import { type ProtoField, type ProtoPlan, type ProtoValue, protoPlanOf } from "./proto-plan.ts";

const TAG_1_BYTES = 0x0a;
const TAG_2_BYTES = 0x12;
const TAG_3_BYTES = 0x1a;
const TAG_1_VARINT = 0x08;
const TAG_2_VARINT = 0x10;

const structWriters = new WeakMap<ProtoPlan, StructWriter>();

/** The message of a decoded, normalised object, without envelope. The caller owns the bytes. */
export function encodeMessage(type: TypeTable, object: JsonObject, resolve: plan.Resolve): Buffer {
  const writer = new BackwardWriter();
  structWriterOf(protoPlanOf(type, resolve))(writer, object);
  return writer.finish();
}

/** The writer of a struct, generated on the first call. */
export function structWriterOf(struct: ProtoPlan): StructWriter {
  let write = structWriters.get(struct);
  if (write === undefined) {
    write = generateStructWriter(struct, {
      structWriterOf,
      writeValue,
      writeMap,
      hasLazyFields,
      untouchedField,
    });
    structWriters.set(struct, write);
  }
  return write;
}

function writeWrappedList(writer: BackwardWriter, elem: ProtoValue, list: JsonValue[]): void {
  for (let i = list.length - 1; i >= 0; i--) {
    writeValue(writer, elem, list[i] ?? undefined);
    writer.byte(TAG_1_BYTES);
  }
}

function writeMap(writer: BackwardWriter, entry: ProtoField, map: JsonObject): void {
  const elem = entry.value.elem!;
  const keys = Object.keys(map);
  if (keys.length > 1) keys.sort(keys.some((key) => SURROGATE.test(key)) ? byBytes : undefined);
  for (let i = keys.length - 1; i >= 0; i--) {
    const key = keys[i]!;
    const before = writer.length;
    const value = map[key] ?? undefined;
    if (value !== undefined || elem.code !== plan.BYTES) {
      writeValue(writer, elem, value);
      writer.unsigned(2 * 8 + elem.wire);
    }
    writer.string(key);
    writer.byte(TAG_1_BYTES);
    writer.delimit(before, entry.tag);
  }
}

const SURROGATE = /[\ud800-\udfff]/;

/** UTF-16 order is not byte order beyond the basic plane. */
function byBytes(a: string, b: string): number {
  return Buffer.compare(Buffer.from(a), Buffer.from(b));
}

/** A value without its tag; undefined is Go's zero value. */
function writeValue(writer: BackwardWriter, of: ProtoValue, value: JsonValue | undefined): void {
  switch (of.code) {
    case plan.STRING:
      writer.string((value as string | undefined) ?? "");
      return;
    case plan.BOOL:
      writer.byte(value === true ? 1 : 0);
      return;
    case plan.INT:
      writer.integer((value as number | bigint | undefined) ?? 0);
      return;
    case plan.DOUBLE:
      writer.double(Number(value ?? 0));
      return;
    case plan.BYTES:
      writer.base64((value as string | undefined) ?? "");
      return;
    default: {
      const before = writer.length;
      writeMessage(writer, of, value);
      writer.unsigned(writer.length - before);
    }
  }
}

function writeMessage(writer: BackwardWriter, of: ProtoValue, value: JsonValue | undefined): void {
  switch (of.code) {
    case plan.STRUCT:
      structWriterOf(of.struct)(writer, (value as JsonObject | undefined) ?? {});
      return;
    case plan.TIME:
    case plan.MICRO_TIME:
      writeTime(writer, value);
      return;
    case plan.QUANTITY:
      writer.string((value as string | undefined) ?? "0");
      writer.byte(TAG_1_BYTES);
      return;
    case plan.INT_OR_STRING:
      writeIntOrString(writer, value);
      return;
    case plan.DURATION:
      writer.integer(typeof value === "string" ? parseDuration(value) : 0);
      writer.byte(TAG_1_VARINT);
      return;
    case plan.RAW:
      if (value === undefined) return;
      if (of.plan.table.ref === RAW_EXTENSION) writer.string(rawExtensionText(value));
      else writer.string(sharedFieldSetText(value) ?? objectJson(value));
      writer.byte(TAG_1_BYTES);
      return;
    case plan.LIST:
      writeWrappedList(writer, of.elem!, (value as JsonValue[] | undefined) ?? []);
      return;
    default:
      writeUnion(writer, of, value);
  }
}

/** The zero time is an empty message, as kube-apiserver writes it. */
function writeTime(writer: BackwardWriter, value: JsonValue | undefined): void {
  const instant = typeof value === "string" && value !== ZERO_TIME ? parseInstant(value) : undefined;
  if (instant === undefined) return;
  writer.integer(instant.nanos);
  writer.byte(TAG_2_VARINT);
  writer.integer(instant.seconds);
  writer.byte(TAG_1_VARINT);
}

function writeIntOrString(writer: BackwardWriter, value: JsonValue | undefined): void {
  const isText = typeof value === "string";
  writer.string(isText ? value : "");
  writer.byte(TAG_3_BYTES);
  writer.integer(typeof value === "number" ? value : 0);
  writer.byte(TAG_2_VARINT);
  writer.byte(isText ? 1 : 0);
  writer.byte(TAG_1_VARINT);
}

/**
 * JSONSchemaPropsOrBool { 1 allows, 2 schema }, …OrArray { 1 schema, 2 schemas }, …OrStringArray { 1 schema,
 * 2 texts }.
 */
function writeUnion(writer: BackwardWriter, of: ProtoValue, value: JsonValue | undefined): void {
  if (of.plan.table.type === "schemaOrBool") {
    const isSchema = typeof value === "object" && value !== null;
    if (isSchema) writeSchema(writer, of, value, TAG_2_BYTES);
    writer.byte(isSchema || value === true ? 1 : 0);
    writer.byte(TAG_1_VARINT);
    return;
  }
  if (!Array.isArray(value)) {
    if (value !== undefined && value !== null) writeSchema(writer, of, value, TAG_1_BYTES);
    return;
  }
  for (const item of [...value].reverse()) {
    if (typeof item !== "string") {
      writeSchema(writer, of, item, TAG_2_BYTES);
      continue;
    }
    writer.string(item);
    writer.byte(TAG_2_BYTES);
  }
}

function writeSchema(writer: BackwardWriter, of: ProtoValue, value: JsonValue, tag: number): void {
  const before = writer.length;
  structWriterOf(of.struct)(writer, value as JsonObject);
  writer.delimit(before, tag);
}
