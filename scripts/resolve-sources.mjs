/**
 * Loaded into every process of `npm test` (`--import`). Node spends almost half of a member's start from the
 * sources on resolving imports, since it reads a package.json for each. Ours need none of that: a relative
 * import names its file, and a workspace resolves the same from everywhere.
 */
import * as nodeModule from "node:module";

const ROOT = new URL("..", import.meta.url).href;
const workspaces = new Map();

// Absent on Node 20, which runs only the built package.
nodeModule.registerHooks?.({
  resolve(specifier, context, next) {
    const { parentURL = "" } = context;
    if (!parentURL.startsWith(ROOT) || !parentURL.endsWith(".ts")) return next(specifier, context);
    if (specifier.startsWith(".") && specifier.endsWith(".ts")) {
      return { url: new URL(specifier, parentURL).href, format: "module-typescript", shortCircuit: true };
    }
    if (!specifier.startsWith("@quorate/")) return next(specifier, context);
    if (!workspaces.has(specifier)) {
      workspaces.set(specifier, { ...next(specifier, context), shortCircuit: true });
    }
    return workspaces.get(specifier);
  },
});
