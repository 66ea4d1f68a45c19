/**
 * PEM (RFC 7468) as Go's `encoding/pem` reads it, since signers, kubelets and clients read with that: text
 * around blocks is ignored, header lines are no part of the content, and a malformed block is skipped.
 */

/** One block. */
export interface PemBlock {
  /** For example `CERTIFICATE`. */
  readonly type: string;
  readonly bytes: Buffer;
  readonly hasHeaders: boolean;
  /** Where its BEGIN line starts in the text. */
  readonly offset: number;
}

/** What the first line of every block starts with. */
export const PEM_BEGIN = "-----BEGIN ";
const END = "\n-----END ";
const DASHES = "-----";
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;

/** The line at `start` without its line ending and trailing blanks, and where the next one starts. */
function lineAt(text: string, start: number): { readonly line: string; readonly next: number } {
  const newline = text.indexOf("\n", start);
  let end = newline < 0 ? text.length : newline;
  if (newline > start && text[end - 1] === "\r") end--;
  while (end > start && (text[end - 1] === " " || text[end - 1] === "\t")) end--;
  return { line: text.slice(start, end), next: newline < 0 ? text.length : newline + 1 };
}

/** The block between a BEGIN and an END marker; undefined if it is malformed, "stop" if Go gives up there. */
function blockBetween(text: string, offset: number, end: number): PemBlock | "stop" | undefined {
  const first = lineAt(text, offset + PEM_BEGIN.length);
  if (!first.line.endsWith(DASHES)) return undefined;
  let body = first.next;
  for (let header = lineAt(text, body); header.line.includes(":"); header = lineAt(text, body)) {
    if (body > end) return "stop";
    body = header.next;
  }
  const hasHeaders = body > first.next;
  if (hasHeaders && body > end) return undefined;
  if (lineAt(text, end + END.length).line !== first.line) return undefined;
  const base64 = text.slice(body, end).replace(/[ \t\r\n]+/g, "");
  if (base64.length % 4 !== 0 || !BASE64.test(base64)) return undefined;
  const type = first.line.slice(0, -DASHES.length);
  return { type, bytes: Buffer.from(base64, "base64"), hasHeaders, offset };
}

/** The well-formed blocks of a text, in order, in linear time. Pass bytes as `latin1`. */
export function* decodePem(text: string): Generator<PemBlock, undefined> {
  let start = 0;
  for (let end = text.indexOf(END); end >= 0; end = text.indexOf(END, start)) {
    const begin = text.slice(start, end).lastIndexOf(PEM_BEGIN);
    const isAtLineStart = begin === 0 || (begin > 0 && text[start + begin - 1] === "\n");
    const block = isAtLineStart ? blockBetween(text, start + begin, end) : undefined;
    if (block === "stop") return;
    start = end + END.length;
    if (block === undefined) continue;
    start = lineAt(text, start).next;
    yield block;
  }
}

/**
 * The blocks of a file that an operator gave, which may be several files joined, each with a BOM. Throws an
 * Error if a block is malformed: skipping it would drop a key or a CA without notice.
 */
export function decodePemFile(file: string): PemBlock[] {
  const text = file.replaceAll("\ufeff", "");
  const blocks = [...decodePem(text)];
  const offsets = new Set(blocks.map(({ offset }) => offset));
  let offset = 0;
  for (const [index, line] of text.split("\n").entries()) {
    if (line.startsWith(PEM_BEGIN) && !offsets.has(offset)) {
      throw new Error(`the PEM block at line ${index + 1} is malformed`);
    }
    offset += line.length + 1;
  }
  return blocks;
}

/** One block with lines of 64 characters. */
export function encodePem(type: string, bytes: Buffer): string {
  const lines = bytes.toString("base64").replace(/.{1,64}/g, "$&\n");
  return `${PEM_BEGIN}${type}${DASHES}\n${lines}-----END ${type}${DASHES}\n`;
}
