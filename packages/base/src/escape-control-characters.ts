/** Makes users' text safe for terminals and logs: it can't move the cursor, forge a line or reorder one. */

/** C0, DEL, C1, the line and paragraph separators, and the bidirectional overrides and isolates. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const CONTROL = /[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069]/g;

/**
 * - `line`: one line of text; a line break becomes `\x0a`.
 * - `lines`: line breaks stay. For output whose lines were escaped one by one, or come from us.
 * - `json`: JSON, which means the same afterwards; white space between its values stays.
 */
export type EscapedFormat = "line" | "lines" | "json";

const KEPT: Readonly<Record<EscapedFormat, string>> = { line: "", lines: "\n", json: "\n\t" };

/** Writes control characters as `\x1b` or `\u202e`, in JSON always as the latter. Idempotent. */
export function escapeControlCharacters(text: string, format: EscapedFormat = "line"): string {
  return text.replace(CONTROL, (character) => {
    if (KEPT[format].includes(character)) return character;
    const hex = character.charCodeAt(0).toString(16);
    return format === "json" || hex.length > 2 ? `\\u${hex.padStart(4, "0")}` : `\\x${hex.padStart(2, "0")}`;
  });
}
