/** The offsets of an object's members, or a list's items, in a JSON document. */

import { parseJson } from "./parse-json.ts";
import { stringEnd } from "./string-end.ts";

/** A value with the white space around it is `text.slice(start, end)`. */
export interface JsonMember {
  /** For a list, the index. */
  readonly key: string | number;
  readonly start: number;
  readonly end: number;
}

/** In document order; `text` must be valid JSON. Empty unless it is an object or a list. */
export function jsonMembers(text: string): JsonMember[] {
  const members: JsonMember[] = [];
  let [depth, start] = [0, 0];
  let key: string | undefined;
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (char === '"') at = stringEnd(text, at);
    else if (char === "{" || char === "[") {
      if (++depth === 1) start = at + 1;
    } else if (char === ":" && depth === 1) {
      key = parseJson(text.slice(start, at)) as string;
      start = at + 1;
    } else if ((char === "," && depth === 1) || ((char === "}" || char === "]") && --depth === 0)) {
      if (text.slice(start, at).trim() !== "") members.push({ key: key ?? members.length, start, end: at });
      start = at + 1;
    }
  }
  return members;
}
