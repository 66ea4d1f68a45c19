/**
 * Loaded under `npm test` (`--import`) into the tests that start members by the dozen: the `quorate` command
 * then runs what `npm run build` made, which starts in two thirds of the time. A test that empties
 * NODE_OPTIONS gets the sources.
 */
import * as nodeModule from "node:module";

const COMMAND = new URL("../../packages/quorate/bin/quorate.mjs", import.meta.url).href;
const BUILT = new URL("../../dist/quorate.cjs", import.meta.url).href;

// Absent on Node 20, which runs only npm's scripts here.
nodeModule.registerHooks?.({
  resolve: (specifier, context, next) =>
    next(context.parentURL === COMMAND && specifier === "../src/main.ts" ? BUILT : specifier, context),
});
