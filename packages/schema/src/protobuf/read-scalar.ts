/** Reads the values that are scalars in JSON, some of which are small messages in protobuf. */
import {
  formatDuration,
  type JsonValue,
  jsonDouble,
  parseFieldSet,
  parseJson,
  QuantityError,
  rememberRawExtension,
} from "@quorate/object";
import { DecodeError } from "../decode/decode-error.ts";
import { quantityText } from "../decode/quantity-text.ts";
import { timeErrorText } from "../decode/time-error.ts";
import { formatMicroseconds, formatSeconds, hasFourDigitYear } from "../decode/time-text.ts";
import * as plan from "../decode/type-plan.ts";
import { FIELDS_V1, RAW_EXTENSION } from "../kind.ts";
import { badProtobuf, type ForwardReader } from "./forward-reader.ts";
import type { ProtoValue } from "./proto-plan.ts";

const TAG_1_BYTES = 0x0a;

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
  if (hasFourDigitYear({ seconds, nanos }) && nanos >= 0 && nanos < 1e9) return text;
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
