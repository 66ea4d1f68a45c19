/**
 * The `pattern` of a schema: RE2 syntax, which no input can make slow. Most patterns are simple enough that
 * JavaScript's much faster RegExp gives the same result on short ASCII strings.
 */
import { CelError, compileRegex } from "@quorate/cel";

/** A compiled expression. */
export interface Pattern {
  /** As the schema has it, for messages. */
  readonly source: string;
  test(text: string): boolean;
}

/** Bound: the length of strings given to RegExp, and the constructs that make it backtrack. */
const PLAIN_MAX = 64;
const REPEATS_MAX = 2;
const OPTIONS_MAX = 2;
/** Printable ASCII. */
const PLAIN = /^[ -~]*$/;
/** Literals, escaped signs, \d and \w, classes without brackets in them, groups, anchors, repeats. */
const SIMPLE =
  /^(?:[\w ,:;@#%&=!"'<>/~`.^$)-]|\((?:\?:)?|\\[dw.\-/\\+*?()[\]{}^$|]|\[\^?(?:[^\\[\]]|\\[dw.\-/\\+*?^$])+\]|[*+?]|\{\d+(?:,\d*)?\})*$/;

/** Compiles a pattern on first use; an invalid one matches nothing. */
export function compilePattern(source: string): Pattern {
  let regex: ReturnType<typeof compileRegex> | undefined;
  let quick: RegExp | undefined;
  return {
    source,
    test: (text) => {
      if (regex === undefined) {
        regex = compileRegex(source);
        if (!(regex instanceof CelError)) quick = quickPattern(source);
      }
      if (quick !== undefined && text.length <= PLAIN_MAX && PLAIN.test(text)) return quick.test(text);
      return !(regex instanceof CelError) && regex.test(text) === true;
    },
  };
}

/** What is wrong with an expression, in RE2's words; undefined where nothing is. */
export function patternError(source: string): string | undefined {
  const regex = compileRegex(source);
  return regex instanceof CelError ? regex.message : undefined;
}

/** The equivalent RegExp of a pattern that is anchored at the start and can't backtrack for long. */
function quickPattern(source: string): RegExp | undefined {
  if (!source.startsWith("^") || !SIMPLE.test(source) || !isTame(source)) return undefined;
  try {
    return new RegExp(source);
  } catch {
    return undefined;
  }
}

/** Whether few parts repeat without an end, and none of them within another that repeats. */
function isTame(source: string): boolean {
  const bare = source.replace(/\\./g, "x").replace(/\[[^\]]*\]/g, "x");
  const repeats = bare.match(/[*+]|\{/g) ?? [];
  const options = bare.replaceAll("(?:", "(").match(/\?/g) ?? [];
  return repeats.length <= REPEATS_MAX && options.length <= OPTIONS_MAX && !/\)(?:[*+]|\{)/.test(bare);
}
