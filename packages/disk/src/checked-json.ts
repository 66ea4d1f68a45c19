/**
 * The small JSON files of a data directory, with a checksum as their last field: a flipped bit in a number
 * leaves valid JSON. Compat: earlier versions ignore that field, and write the file without it.
 */
import { crc32 } from "node:zlib";

type Fields = Readonly<Record<string, unknown>>;

function checksumOf(fields: object): string {
  return crc32(JSON.stringify(fields)).toString(16).padStart(8, "0");
}

/** The fields and their checksum. */
export function withChecksum(fields: object): object {
  return { ...fields, checksum: checksumOf(fields) };
}

/** The object in a file; undefined if it holds none. */
export function parseJsonObject(bytes: Uint8Array): Fields | undefined {
  try {
    const parsed: unknown = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(bytes));
    return typeof parsed === "object" && parsed !== null ? (parsed as Fields) : undefined;
  } catch {
    return undefined;
  }
}

/** Whether it matches its checksum; or has none, and only `known` fields, since one may be a damaged name. */
export function isIntact({ checksum, ...fields }: Fields, known: readonly string[]): boolean {
  if (checksum !== undefined) return checksum === checksumOf(fields);
  return Object.keys(fields).every((name) => known.includes(name));
}
