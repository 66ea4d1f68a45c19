/** A flag as a table row: syntax, help text, parser and default. */
import type { list, pairs, texts } from "./flag-values.ts";

/** In the order of commander's Option. */
export type FlagRow = readonly [
  flags: string,
  description: string,
  parse?: ((text: string) => unknown) | typeof list | typeof texts | typeof pairs,
  initial?: unknown,
];

/** The property under which commander returns a flag: `secure-port` is `securePort`. */
export function propertyOf(name: string): string {
  return name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
}
