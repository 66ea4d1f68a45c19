/**
 * Error messages for unexpected tokens. cel-go's parser looks one token ahead for a recovery: deleting the
 * token, or inserting another before it.
 */

import { lookupTable } from "@quorate/base";
import type { Token } from "./tokens.ts";

const NAMES = {
  bytes: "BYTES",
  end: "<EOF>",
  "escaped identifier": "ESC_IDENTIFIER",
  float: "NUM_FLOAT",
  identifier: "IDENTIFIER",
  int: "NUM_INT",
  string: "STRING",
  symbol: "",
  uint: "NUM_UINT",
} as const satisfies Record<Token["kind"], string>;

/** The tokens that may follow any operand. */
const AFTER_OPERANDS = new Set("+ - * / % < <= > >= == != && || in . [ ?".split(" "));
const CLOSING: Readonly<Record<string, string>> = lookupTable({ "(": ")", "[": "]", "{": "}" });

/** Where one of several tokens is `expected`, listed as cel-go lists them. */
export function unexpectedToken(tokens: readonly Token[], index: number, expected: string): string {
  const { kind, text } = tokens[index]!;
  const after = tokens[index + 1];
  const word = kind !== "end" && after && isAmong(after, expected) ? "extraneous" : "mismatched";
  return `Syntax error: ${word} input '${text}' expecting ${expected}`;
}

/** Where a closing bracket is expected. */
export function missingBracket(tokens: readonly Token[], index: number, bracket: string): string {
  const token = tokens[index]!;
  const isMended = tokens[index + 1]?.text === bracket || !mayFollowBracket(tokens, index);
  if (isMended) return unexpectedToken(tokens, index, `'${bracket}'`);
  return `Syntax error: missing '${bracket}' at '${token.text}'`;
}

function isAmong({ kind, text }: Token, expected: string): boolean {
  const name = kind === "symbol" ? `'${text}'` : NAMES[kind];
  return expected
    .replace(/^\{|\}$/g, "")
    .split(", ")
    .includes(name);
}

/** Whether the token would be valid if the innermost open bracket had been closed before it. */
function mayFollowBracket(tokens: readonly Token[], index: number): boolean {
  const { kind, text } = tokens[index]!;
  const open: string[] = [];
  for (const { kind, text } of tokens.slice(0, index)) {
    if (kind !== "symbol") continue;
    if (text in CLOSING) open.push(text);
    else if (text === ")" || text === "]" || text === "}") open.pop();
  }
  const around = open.at(-2);
  if (kind === "end") return around === undefined;
  if (kind !== "symbol") return false;
  if (AFTER_OPERANDS.has(text)) return true;
  return around !== undefined && (text === CLOSING[around] || text === ",");
}
