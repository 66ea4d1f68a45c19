/** Warns of unknown fields in the arguments of the testing API. */
import { escapeControlCharacters } from "@quorate/base";
import { suggestionFor } from "@quorate/server/suggestion";

/** Reports one mistake. */
export type Warn = (text: string) => void;

/** All fields of a type; the compiler keeps the list complete. */
export type Fields<T> = Readonly<Record<keyof T, 1>>;

/** Warns of each field of `given` that `fields` lacks, with the nearest spelling. */
export function checkFields(what: string, given: object, fields: object, warn: Warn): void {
  const known = Object.keys(fields);
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined || known.includes(name)) continue;
    warn(
      `unknown ${what} "${name}" has no effect${suggestionFor(name, known) || `; use ${known.join(", ")}`}`,
    );
  }
}

/** Where warnings go without a `log`. */
export function warnOnStderr(text: string): void {
  process.stderr.write(`quorate: ${escapeControlCharacters(text)}\n`);
}
