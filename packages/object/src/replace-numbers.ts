/** Rewrites numbers in JSON. Node 20 has neither `JSON.rawJSON` nor source text in a reviver. */
import { stringEnd } from "./string-end.ts";

const NUMBER = /[-+.\deE]+/y;

/** Calls `replace` for each number of valid JSON, in order; where it returns undefined the number stays. */
export function replaceNumbers(text: string, replace: (literal: string) => string | undefined): string {
  let replaced = "";
  let from = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === 0x22) at = stringEnd(text, at);
    else if (code === 0x2d || (code >= 0x30 && code <= 0x39)) {
      NUMBER.lastIndex = at;
      const literal = NUMBER.exec(text)![0];
      const other = replace(literal);
      if (other !== undefined) {
        replaced += text.slice(from, at) + other;
        from = at + literal.length;
      }
      at += literal.length - 1;
    }
  }
  return replaced + text.slice(from);
}
