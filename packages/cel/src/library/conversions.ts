/** Type conversions (`int(x)`, `string(x)`, ...), with cel-go's error messages. */
import { parseBool } from "@quorate/base";
import { Type } from "../type/type.ts";
import { CelError } from "../value/cel-error.ts";
import { shortestText } from "../value/decimal-text.ts";
import {
  type Double,
  doubleOf,
  doubleValue,
  intOf,
  isDouble,
  toDouble,
  truncateToInt,
  truncateToUint,
  type Uint,
  uintOf,
} from "../value/number.ts";
import { Duration, Timestamp } from "../value/time.ts";
import { typeOf } from "../value/type-of.ts";
import { declare } from "./declaration.ts";

function failed(from: string, to: string): CelError {
  return new CelError(`type conversion error from '${from}' to '${to}'`);
}

/** Digits of Go's strconv: no blanks, no `1_000`, no other base. */
function parseWhole(text: string, pattern: RegExp): bigint | undefined {
  return pattern.test(text) ? BigInt(text.replace(/^\+/, "")) : undefined;
}

function toInt(text: string): unknown {
  const value = parseWhole(text, /^[+-]?[0-9]+$/);
  const int = value === undefined ? undefined : intOf(value);
  return int === undefined || int instanceof CelError ? failed("string", "int") : int;
}

function toUint(text: string): unknown {
  const value = parseWhole(text, /^[0-9]+$/);
  const uint = value === undefined ? undefined : uintOf(value);
  return uint === undefined || uint instanceof CelError ? failed("string", "uint") : uint;
}

const DECIMAL = /^[+-]?(?:\d+(?:_\d+)*(?:\.(?:\d+(?:_\d+)*)?)?|\.\d+(?:_\d+)*)(?:[eE][+-]?\d+(?:_\d+)*)?$/;
const NOT_FINITE = /^([+-]?)(inf|infinity|nan)$/i;

function parseDouble(text: string): unknown {
  const special = NOT_FINITE.exec(text);
  if (special) {
    if (special[2]!.toLowerCase() !== "nan") return special[1] === "-" ? -Infinity : Infinity;
    return special[1] === "" ? Number.NaN : failed("string", "double");
  }
  const value = DECIMAL.test(text) ? Number(text.replaceAll("_", "")) : Number.NaN;
  return Number.isFinite(value) ? doubleOf(value) : failed("string", "double");
}

function toBool(text: string): unknown {
  return parseBool(text) ?? failed("string", "bool");
}

const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Decodes UTF-8. */
function decodeText(bytes: Uint8Array): string | CelError {
  try {
    return utf8.decode(bytes);
  } catch {
    return new CelError("invalid UTF-8 in bytes, cannot convert to string");
  }
}

/** `string(x)` for numbers, times and booleans. */
export function toText(value: unknown): string | CelError {
  if (isDouble(value)) return shortestText(doubleValue(value));
  if (value instanceof Uint8Array) return decodeText(value);
  if (value instanceof Type) return value.name;
  return typeof value === "object" && value !== null && "value" in value
    ? String(value.value)
    : String(value);
}

const same = (value: unknown) => value;

/** `type`, `dyn` and the conversion functions. */
export const CONVERSIONS = declare({
  "type: type(A) -> type<A>": typeOf,
  "to_dyn: dyn(A) -> dyn": same,
  "bool_to_bool: bool(bool) -> bool": same,
  "string_to_bool: bool(string) -> bool": toBool,
  "bytes_to_bytes: bytes(bytes) -> bytes": same,
  "string_to_bytes: bytes(string) -> bytes": (text: string) => new TextEncoder().encode(text),
  "double_to_double: double(double) -> double": same,
  "int64_to_double: double(int) -> double": (value: number | bigint) => doubleOf(toDouble(value)),
  "string_to_double: double(string) -> double": parseDouble,
  "uint64_to_double: double(uint) -> double": (value: Uint) => doubleOf(toDouble(value)),
  "duration_to_duration: duration(duration) -> duration": same,
  "string_to_duration: duration(string) -> duration": (text: string) =>
    Duration.parse(text) ?? failed("string", "google.protobuf.Duration"),
  "int64_to_int64: int(int) -> int": same,
  "double_to_int64: int(double) -> int": (value: number | Double) => truncateToInt(doubleValue(value)),
  "duration_to_int64: int(duration) -> int": ({ nanos }: Duration) => intOf(nanos),
  "string_to_int64: int(string) -> int": toInt,
  "timestamp_to_int64: int(timestamp) -> int": ({ seconds }: Timestamp) => seconds,
  "uint64_to_int64: int(uint) -> int": ({ value }: Uint) => intOf(BigInt(value)),
  "string_to_string: string(string) -> string": same,
  "bool_to_string: string(bool) -> string": String,
  "bytes_to_string: string(bytes) -> string": decodeText,
  "double_to_string: string(double) -> string": toText,
  "duration_to_string: string(duration) -> string": String,
  "int64_to_string: string(int) -> string": String,
  "timestamp_to_string: string(timestamp) -> string": String,
  "uint64_to_string: string(uint) -> string": toText,
  "timestamp_to_timestamp: timestamp(timestamp) -> timestamp": same,
  "int64_to_timestamp: timestamp(int) -> timestamp": (seconds: number | bigint) =>
    Timestamp.of(Number(seconds)),
  "string_to_timestamp: timestamp(string) -> timestamp": (text: string) => {
    const time = Timestamp.parse(text);
    if (!time) return failed("string", "google.protobuf.Timestamp");
    return Timestamp.of(time.seconds, time.nanos, time.offsetMinutes);
  },
  "uint64_to_uint64: uint(uint) -> uint": same,
  "double_to_uint64: uint(double) -> uint": (value: number | Double) => truncateToUint(doubleValue(value)),
  "int64_to_uint64: uint(int) -> uint": (value: number | bigint) => uintOf(BigInt(value)),
  "string_to_uint64: uint(string) -> uint": toUint,
});
