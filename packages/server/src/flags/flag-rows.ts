/** A flag as a row of a table: how it is written, what it does, how its text is read, and its default. */
import type { list, pairs, texts } from "./flag-values.ts";

/** In the order of commander's Option. */
export type FlagRow = readonly [
  flags: string,
  description: string,
  parse?: ((text: string) => unknown) | typeof list | typeof texts | typeof pairs,
  initial?: unknown,
];
