/**
 * Decodes a body to a string. JSON and YAML are UTF-8 unless a byte-order mark says otherwise. Any line
 * ending is accepted.
 */
import { badRequest } from "@quorate/object";

/** All but tab, line ends and NEL. */
const CONTROL = /[^\P{Cc}\t\n\r\u0085]/u;

const UTF8 = new TextDecoder("utf-8", { fatal: true });

/** Throws a 400 for bytes that are invalid in their encoding, and for control characters. */
export function yamlText(bytes: Buffer): string {
  const text = decode(bytes, encodingOf(bytes));
  if (CONTROL.test(text)) {
    const fix = "write them as escapes between double quotes";
    throw badRequest(`error converting YAML to JSON: yaml: control characters are not allowed: ${fix}`);
  }
  return text.includes("\r") ? text.replace(/\r\n?/g, "\n") : text;
}

/** JSON as it is sent; invalid UTF-8 is replaced, as kube-apiserver does. */
export function jsonText(bytes: Buffer): string {
  return encodingOf(bytes) === "utf-8" ? bytes.toString("utf8").replace(/^\ufeff/, "") : yamlText(bytes);
}

function encodingOf(bytes: Buffer): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return "utf-16le";
  return bytes[0] === 0xfe && bytes[1] === 0xff ? "utf-16be" : "utf-8";
}

function decode(bytes: Buffer, encoding: string): string {
  try {
    return (encoding === "utf-8" ? UTF8 : new TextDecoder(encoding, { fatal: true })).decode(bytes);
  } catch {
    const fix = "save it as UTF-8, or with a byte-order mark";
    throw badRequest(`error converting YAML to JSON: yaml: the body is no ${encoding} text: ${fix}`);
  }
}
