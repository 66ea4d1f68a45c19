/**
 * How many errors one response lists. A body can hold a million of them, and each may repeat a large value:
 * all of them together would take gigabytes. Deviation: kube-apiserver lists them all.
 */

/** Bound: errors of one response. */
export const ERRORS_MAX = 2_000;
/** Bound: characters of their messages, after which no further one is added. */
export const ERROR_CHARACTERS_MAX = 1 << 20;
/** Ends a list of errors that is incomplete. */
export const MORE_ERRORS = "further errors are omitted";

/** Bound: characters of a string that an error quotes. */
const QUOTED_CHARACTERS_MAX = 256 * 1024;

/** Truncates a very long string for an error message, since each of its characters may need an escape. */
export function quotedPart(text: string): string {
  return text.length > QUOTED_CHARACTERS_MAX ? `${text.slice(0, QUOTED_CHARACTERS_MAX)}...` : text;
}

/** Formats the first errors, as many as the limits allow; `lengthOf` gives the characters of a result. */
export function formatErrors<Given, Shown>(
  errors: readonly Given[],
  format: (error: Given) => Shown,
  lengthOf: (shown: Shown) => number,
): Shown[] {
  const shown: Shown[] = [];
  let characters = 0;
  for (const error of errors) {
    if (shown.length === ERRORS_MAX || characters > ERROR_CHARACTERS_MAX) break;
    const one = format(error);
    characters += lengthOf(one);
    shown.push(one);
  }
  return shown;
}

/** The messages of the first errors, and MORE_ERRORS where there are more. */
export function errorTexts<Given>(errors: readonly Given[], format: (error: Given) => string): string[] {
  const texts = formatErrors(errors, format, (text) => text.length);
  if (texts.length < errors.length) texts.push(MORE_ERRORS);
  return texts;
}
