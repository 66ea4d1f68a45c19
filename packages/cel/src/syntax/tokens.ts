/** The lexer. Linear in the source length: every character is read a few times at most. */
import type { Issues } from "./issues.ts";

/** What a token is. */
export type TokenKind =
  | "bytes"
  | "end"
  | "escaped identifier"
  | "float"
  | "identifier"
  | "int"
  | "string"
  | "symbol"
  | "uint";

/** An identifier, symbol, number or string. */
export interface Token {
  readonly kind: TokenKind;
  /** As written; `<EOF>` at the end. Keywords (`in`, `true`, `false`, `null`) are symbols. */
  readonly text: string;
  readonly at: number;
}

const BLANK = /(?:[\t \r\n\f]+|\/\/[^\n]*)*/y;
const FLOAT = /(?:\d*\.\d+(?:[eE][+-]?\d+)?|\d+[eE][+-]?\d+)/y;
const WHOLE = /(?:0x[0-9a-fA-F]+|\d+)([uU]?)/y;
const WORD = /[A-Za-z_][A-Za-z0-9_]*/y;
const ESCAPED_WORD = /`[A-Za-z0-9_./ -]+`/y;
const SYMBOL = /==|!=|<=|>=|&&|\|\||[[\]{}().,\-!?:+*/%<>]/y;
const KEYWORDS = new Set(["in", "true", "false", "null"]);
const ESCAPE = /\\(?:[abfnrtv"'\\?`]|[0-3][0-7][0-7]|[xX][0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|U[0-9a-fA-F]{8})/y;
const STRING_START = /([bB]?)([rR]?)(["'])/y;

function matchAt(pattern: RegExp, source: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(source);
}

/** All tokens, the end included; invalid input is reported and skipped. */
export function tokenize(source: string, issues: Issues): Token[] {
  const tokens: Token[] = [];
  let at = 0;
  for (;;) {
    at += matchAt(BLANK, source, at)![0].length;
    if (at >= source.length) break;
    const token = readToken(source, at);
    if (typeof token === "number") {
      issues.add(at, `Syntax error: token recognition error at: '${source.slice(at, token)}'`);
      at = token;
    } else {
      tokens.push(token);
      at += token.text.length;
    }
  }
  tokens.push({ kind: "end", text: "<EOF>", at: source.length });
  return tokens;
}

/** The token at a position, or the end of the invalid input there. */
function readToken(source: string, at: number): Token | number {
  const start = matchAt(STRING_START, source, at);
  if (start) return readString(source, at, start);
  const float = matchAt(FLOAT, source, at);
  if (float) return { kind: "float", text: float[0], at };
  const whole = matchAt(WHOLE, source, at);
  if (whole) return { kind: whole[1] ? "uint" : "int", text: whole[0], at };
  const word = matchAt(WORD, source, at);
  if (word) return { kind: KEYWORDS.has(word[0]) ? "symbol" : "identifier", text: word[0], at };
  const escaped = matchAt(ESCAPED_WORD, source, at);
  if (escaped) return { kind: "escaped identifier", text: escaped[0], at };
  const symbol = matchAt(SYMBOL, source, at);
  if (symbol) return { kind: "symbol", text: symbol[0], at };
  return at + String.fromCodePoint(source.codePointAt(at)!).length;
}

function readString(source: string, at: number, [whole, bytes, raw, quote]: RegExpExecArray): Token | number {
  const from = at + whole.length;
  const isRaw = raw !== "";
  const kind = bytes === "" ? "string" : "bytes";
  const closing = quote!.repeat(3);
  const triple = source.startsWith(closing, at + whole.length - 1)
    ? endOfString(source, from + 2, closing, isRaw)
    : -1;
  const end = triple > 0 ? triple : endOfString(source, from, quote!, isRaw);
  return end > 0 ? { kind, text: source.slice(at, end), at } : -end;
}

/**
 * Where a string ends, its closing quotes included; if it is unterminated, the negated position of the first
 * invalid character.
 */
function endOfString(source: string, from: number, closing: string, isRaw: boolean): number {
  const isShort = closing.length === 1;
  let at = from;
  while (at < source.length) {
    if (source.startsWith(closing, at)) return at + closing.length;
    const char = source[at]!;
    if (isShort && (char === "\n" || char === "\r")) return -(at + 1);
    if (char === "\\" && !isRaw) {
      const escaped = matchAt(ESCAPE, source, at);
      if (!escaped) return -Math.min(at + 2, source.length);
      at += escaped[0].length;
    } else at++;
  }
  return -source.length;
}
