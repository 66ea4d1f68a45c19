/** Reads the text files that flags name. */
import { readFile } from "node:fs/promises";
import { CodedError, messageOf, textOfFile } from "@quorate/base";

/** UTF-8 or UTF-16; a byte-order mark is stripped. Throws BAD_FLAGS that names flag and file. */
export async function readTextFile(flag: string, file: string): Promise<string> {
  let bytes: Buffer;
  try {
    bytes = await readFile(file);
  } catch (error) {
    throw new CodedError("BAD_FLAGS", `${flag} ${file} can't be read: ${messageOf(error)}`);
  }
  return textOfFile(bytes);
}
