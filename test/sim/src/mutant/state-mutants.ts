/** Bugs of the state on disk, which only a real store can have: `long-history.ts` must find them. */
import type { Mutant } from "./mutant.ts";

/** All of them. */
export const STATE_MUTANTS: readonly Mutant[] = [
  {
    name: "reader-held",
    about: "a reader of the state stays open while it is written to",
    edits: [
      {
        file: "packages/disk/src/level-page.ts",
        find: "    await this.#iterator.close();\n",
        replace:
          "    const held = (globalThis.heldReaders ??= []);\n" +
          "    held.push(this.#iterator);\n" +
          "    if (held.length > 5) await held.shift().close();\n",
      },
    ],
  },
];
