/**
 * Keeps install scripts out of the package, since pnpm, yarn and bun block them and npm warns of them.
 * classic-level has one, so its JavaScript is bundled and its prebuilt LevelDB for every platform is copied
 * to `dist/prebuilds`. msgpackr's optional addon has one too, and is left out.
 */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

const BINDING = /[\\/]classic-level[\\/]binding\.js$/;
const LEFT_OUT = "\0msgpackr-extract";

/** On a platform without a prebuilt LevelDB, users install classic-level, which compiles one. */
const loaderOf = (version) => `
try {
  module.exports = require("node-gyp-build")(__dirname);
} catch (cause) {
  try {
    module.exports = require("node:module").createRequire(__filename)("classic-level/binding.js");
  } catch {
    const fix = "npm install classic-level@${version} compiles one";
    const platform = process.platform + "-" + process.arch;
    throw new Error(\`no prebuilt LevelDB loads on \${platform}; \${fix}\`, { cause });
  }
}`;

/** A rolldown plugin. */
export function nativeLibraries() {
  return {
    name: "native-libraries",
    resolveId: { filter: { id: /^msgpackr-extract$/ }, handler: () => LEFT_OUT },
    load: {
      filter: { id: [BINDING, /msgpackr-extract$/] },
      handler(id) {
        if (id === LEFT_OUT) return "module.exports = undefined;";
        const library = dirname(id);
        const copy = (fileName, ...path) =>
          this.emitFile({ type: "asset", fileName, source: readFileSync(join(library, ...path)) });
        for (const platform of readdirSync(join(library, "prebuilds"))) {
          for (const file of readdirSync(join(library, "prebuilds", platform))) {
            copy(`prebuilds/${platform}/${file}`, "prebuilds", platform, file);
          }
        }
        copy("prebuilds/LICENSE-leveldb.txt", "deps/leveldb/leveldb-1.20/LICENSE");
        copy("prebuilds/LICENSE-snappy.txt", "deps/snappy/snappy/COPYING");
        return loaderOf(JSON.parse(readFileSync(join(library, "package.json"), "utf8")).version);
      },
    },
  };
}
