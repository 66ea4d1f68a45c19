/**
 * Compat: YAML requires the continuation lines of flow collections and quoted scalars to be indented beyond
 * their key. Go's parser does not, and people write them that way, as etcd's own sample does. Leading spaces
 * on such lines are insignificant, so the missing ones are inserted for a strict parser. Line numbers are
 * preserved.
 *
 *   args: [         args: [
 *     a        ->     a
 *   ]                ]
 */

/** Bound: inserted spaces; above it the parser's error is reported. */
const BLANKS_MAX = 8 << 20;

const NOT_BLANK = /[^ \t\uFEFF]/g;
const NOT_SPACE = /[^ ]/g;
const LINE_END = /[\r\n]/g;
const WORD_END = /[ \t\r\n]/g;
const PLAIN_END = /:(?![^ \t\r\n])|[ \t]#|[\r\n]/g;
const FLOW_WORD_END = /[ \t\r\n,[\]{}]/g;
const FLOW_PLAIN_END = /:[ \t\r\n]|[ \t\r\n]#|[,[\]{}]/g;
/** The start of a line with content, and its spaces. Document markers are not indented. */
const FURTHER_LINE = /[\r\n](?!(?:---|\.\.\.)\s)( *)(?=[^ \r\n])/g;

/** Parses with js-yaml's `parse`; if indentation is missing, adds it and parses again. */
export function parseLooseYaml<Result>(text: string, parse: (text: string) => Result): Result {
  try {
    return parse(text);
  } catch (error) {
    if ((error as { reason?: unknown }).reason !== "deficient indentation") throw error;
    return parse(indented(text));
  }
}

function indented(text: string): string {
  let result = "";
  let copied = 0;
  let blanks = 0;
  for (const { start, end, indent } of flowNodes(text)) {
    result += text.slice(copied, start);
    result += text.slice(start, end).replace(FURTHER_LINE, (found, spaces: string) => {
      const missing = Math.max(0, indent - spaces.length);
      blanks += missing;
      return blanks > BLANKS_MAX ? found : found + " ".repeat(missing);
    });
    copied = end;
  }
  return result + text.slice(copied);
}

/** The outermost brackets and quotes, each with the indentation that its further lines need. */
function* flowNodes(text: string): Generator<{ start: number; end: number; indent: number }> {
  /** The column of the key or dash that the next value belongs to. */
  let parent = -1;
  /** Whether lines beyond that column continue a scalar, in which brackets and quotes are literal. */
  let isInScalar = false;
  for (let at = 0; at < text.length; at = next(text, at, LINE_END) + 1) {
    const line = text[at] === "\uFEFF" ? at + 1 : at;
    if (text.startsWith("---", line) && endsWord(text, line + 3)) {
      at = line + 3;
      parent = -1;
      isInScalar = false;
    } else if (isInScalar && next(text, at, NOT_SPACE) - line > parent) continue;
    /** Where the node begins that a colon would make a key. */
    let node: number | undefined;
    for (at = next(text, at, NOT_BLANK); !endsWord(text, at); at = next(text, at, NOT_BLANK)) {
      const first = text[at]!;
      isInScalar = first === "|" || first === ">";
      if (isInScalar || first === "#") break;
      node ??= at;
      if ("-?:".includes(first) && endsWord(text, at + 1)) {
        parent = node - line;
        node = undefined;
        at++;
      } else if ("[{\"'".includes(first)) {
        const start = at;
        at = flowEnd(text, start);
        yield { start, end: at, indent: parent + 1 };
      } else {
        isInScalar = first !== "&" && first !== "!";
        at = next(text, at + 1, isInScalar ? PLAIN_END : WORD_END);
      }
    }
  }
}

/** After the bracket or quote that closes the one at `start`. */
function flowEnd(text: string, start: number): number {
  let at = start;
  let depth = 0;
  do {
    const first = text[at++]!;
    if (first === "[" || first === "{") depth++;
    else if (first === "]" || first === "}") depth--;
    else if (first === '"' || first === "'") at = quoteEnd(text, at, first);
    else if (first === "#") at = next(text, at, LINE_END);
    else if (first === "&" || first === "!") at = next(text, at, FLOW_WORD_END);
    else if (!" \t\r\n,:?".includes(first)) at = next(text, at, FLOW_PLAIN_END);
  } while (depth > 0 && at < text.length);
  return at;
}

/** A doubled single quote is read as two adjacent strings, which is equivalent here. */
function quoteEnd(text: string, start: number, quote: string): number {
  let at = start;
  while (at < text.length && text[at] !== quote) at += quote === '"' && text[at] === "\\" ? 2 : 1;
  return Math.min(text.length, at + 1);
}

function endsWord(text: string, at: number): boolean {
  return at >= text.length || " \t\r\n".includes(text[at]!);
}

/** The first match from `at` on, or the end. */
function next(text: string, at: number, pattern: RegExp): number {
  pattern.lastIndex = at;
  return pattern.exec(text)?.index ?? text.length;
}
