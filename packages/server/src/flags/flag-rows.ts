/** A flag as a table row: syntax, help text, parser and default. */
import type { list, pairs, texts } from "./flag-values.ts";

/** In the order of commander's Option. */
export type FlagRow = readonly [
  flags: string,
  description: string,
  parse?: ((text: string) => unknown) | typeof list | typeof texts | typeof pairs,
  initial?: unknown,
];
