/** The value of a string or bytes literal from its source, quotes included. */
import { lookupTable } from "@quorate/base";

const SHORT: Readonly<Record<string, string>> = lookupTable({
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
});

const ESCAPE = /\\(?:[xX]([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|([0-3][0-7]{2})|(.))/gs;

/** The content between the quotes, and whether the literal is raw. */
function bodyOf(text: string): { body: string; isRaw: boolean } {
  const isRaw = text.startsWith("r") || text.startsWith("R");
  const quoted = isRaw ? text.slice(1) : text;
  const quotes = quoted.length >= 6 && quoted.startsWith(quoted.charAt(0).repeat(3)) ? 3 : 1;
  return { body: quoted.slice(quotes, -quotes), isRaw };
}

function isScalarValue(code: number): boolean {
  return code <= 0x10ffff && (code < 0xd800 || code > 0xdfff);
}

/** The string, or `{ problem }` where an escape names no character. */
export function unescapeString(text: string): string | { problem: string } {
  const { body, isRaw } = bodyOf(text);
  if (isRaw || !body.includes("\\")) return body;
  let isValid = true;
  const value = body.replace(ESCAPE, (_, hex, short, long, octal, char) => {
    if (char !== undefined) return SHORT[char] ?? char;
    const code = octal === undefined ? Number.parseInt(hex ?? short ?? long, 16) : Number.parseInt(octal, 8);
    if (isScalarValue(code)) return String.fromCodePoint(code);
    isValid = false;
    return "";
  });
  return isValid ? value : { problem: "invalid unicode code point" };
}

/** The bytes: `\xff` and `\377` are one each, characters are UTF-8. */
export function unescapeBytes(text: string): Uint8Array | { problem: string } {
  const { body, isRaw } = bodyOf(text);
  if (isRaw) return new TextEncoder().encode(body);
  const parts: Uint8Array[] = [];
  let from = 0;
  for (const match of body.matchAll(ESCAPE)) {
    const [whole, hex, short, long, octal, char] = match;
    if (short !== undefined || long !== undefined) return { problem: "unable to unescape string" };
    parts.push(new TextEncoder().encode(body.slice(from, match.index)));
    if (char !== undefined) parts.push(new TextEncoder().encode(SHORT[char] ?? char));
    else
      parts.push(Uint8Array.of(octal === undefined ? Number.parseInt(hex!, 16) : Number.parseInt(octal, 8)));
    from = match.index + whole.length;
  }
  parts.push(new TextEncoder().encode(body.slice(from)));
  return new Uint8Array(Buffer.concat(parts));
}
