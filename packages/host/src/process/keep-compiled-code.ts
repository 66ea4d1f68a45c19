/** Node's compile cache, for the next start; bin/quorate.mjs chooses its directory. */
import * as nodeModule from "node:module";

/** Writes what was compiled so far, on a Node that can (22 and newer). */
export function keepCompiledCode(): void {
  const { flushCompileCache } = nodeModule as { readonly flushCompileCache?: () => void };
  flushCompileCache?.();
}
