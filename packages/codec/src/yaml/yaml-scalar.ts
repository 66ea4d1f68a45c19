/** Resolves an unquoted YAML scalar as Go does. Times and base-60 numbers (`1:30`) stay strings. */
import { type JsonValue, jsonDouble, jsonInteger } from "@quorate/object";

const NULL = /^(?:|~|null|Null|NULL)$/;
const TRUE = /^(?:[yY]|[yY]es|YES|[tT]rue|TRUE|[oO]n|ON)$/;
const FALSE = /^(?:[nN]|[nN]o|NO|[fF]alse|FALSE|[oO]ff|OFF)$/;
const NUMBER_START = /^[-+.\d]/;
const OCTAL = /^0[0-7]+$/;
const UNSIGNED = /^(?:0x[\da-f]+|0o[0-7]+|0b[01]+|(?:\.\d+|\d+(?:\.\d*)?)(?:e[-+]?\d+)?)$/i;
const BASE_PREFIX = /^0[xob]/i;
const FLOAT = /^\d*[.e]/i;
const NUMBER_1_2 = /^(?:0x[\da-fA-F]+|0o[0-7]+|[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?)$/;

/** Numbers that JSON can't hold stay strings too, such as the commit hash `123e4567`. */
export function yamlScalar(text: string): JsonValue {
  if (!NUMBER_START.test(text)) {
    if (NULL.test(text)) return null;
    return TRUE.test(text) ? true : FALSE.test(text) ? false : text;
  }
  const digits = text.replace(/^[-+]|_/g, "");
  if (!UNSIGNED.test(digits)) return text;
  const amount = OCTAL.test(digits) ? Number.parseInt(digits, 8) : Number(digits);
  if (!Number.isFinite(amount)) return text;
  const isNegative = text.startsWith("-");
  // Compat: Go has no floats with such a prefix, so a long hash or address stays as it was written.
  if (amount >= 2 ** 63 && BASE_PREFIX.test(digits)) {
    const max = isNegative ? 2n ** 63n : 2n ** (text.startsWith("+") ? 63n : 64n) - 1n;
    if (BigInt(digits) > max) return text;
  }
  if (amount <= Number.MAX_SAFE_INTEGER || amount > 2 ** 63 || FLOAT.test(digits)) {
    return jsonDouble(isNegative ? 0 - amount : amount);
  }
  const exact = BigInt(OCTAL.test(digits) ? `0o${digits}` : digits);
  return jsonInteger(isNegative ? -exact : exact);
}

/** As the core schema of YAML 1.2: `y`, `off` and `1_0` are strings, and `010` is ten. */
export function yaml12Scalar(text: string): JsonValue {
  if (NUMBER_1_2.test(text)) return Number.isFinite(Number(text)) ? Number(text) : text;
  return NULL.test(text) || /^(?:true|false)$/i.test(text) ? yamlScalar(text) : text;
}
