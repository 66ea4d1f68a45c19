/**
 * Loaded into the processes of the end-to-end and benchmark tests under `npm test` (`--import`): the
 * `quorate` command then runs what `npm run build` made. They start members by the dozen, and the bundle
 * starts in two thirds of the time. The tests of `packages/quorate` run the command from the sources.
 */
import * as nodeModule from "node:module";

const COMMAND = new URL("../../packages/quorate/bin/quorate.mjs", import.meta.url).href;
const BUILT = new URL("../../dist/quorate.cjs", import.meta.url).href;

// Absent on Node 20, which runs only npm's scripts here.
nodeModule.registerHooks?.({
  resolve: (specifier, context, next) =>
    next(context.parentURL === COMMAND && specifier === "../src/main.ts" ? BUILT : specifier, context),
});
