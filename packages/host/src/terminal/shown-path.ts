/** Paths as a user would type them. */
import { relative } from "node:path";

/** Relative where that is shorter. */
export function shownPath(path: string): string {
  const fromHere = relative(process.cwd(), path);
  return fromHere.startsWith("..") || fromHere === "" ? path : fromHere;
}

/** A word of a command line as a shell reads it back; quoted only where it has to be. */
export function shellWord(text: string): string {
  if (/^[\p{L}\p{N}_@%+=:,./\\-]+$/u.test(text) && (process.platform === "win32" || !text.includes("\\")))
    return text;
  return process.platform === "win32" ? `"${text}"` : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
