/**
 * Builds `dist`, which the package `quorate` is made of: JavaScript for Node 20 and newer, bundled so that it
 * loads fast, with source maps; type declarations; notices of the libraries that were bundled. What a package
 * of the workspace needs at run time is found by its imports, so a new one needs nothing here.
 *
 * Runs on Node 20, since npm builds a git dependency with the Node of whoever installs it.
 */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { rolldown } from "rolldown";
import { bundledFiles } from "./bundled-files.mjs";
import { buildDeclarations } from "./declarations.mjs";
import { jsonAsText } from "./json-as-text.mjs";
import { nativeLibraries } from "./native-libraries.mjs";
import { noticesOf } from "./notices.mjs";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const DIST = join(ROOT, "dist");
const SOURCES = join(ROOT, "packages", "quorate");

/** What the sources may use of JavaScript and Node 20 does not have; newer ones never read it. */
const MISSING_IN_NODE_20 = 'if (!Promise.withResolvers) require("./node-20.cjs");';

/** What users install beside the package: libraries with native parts and no install script. */
function installedLibraries() {
  const { dependencies, optionalDependencies } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  return new Set(Object.keys({ ...dependencies, ...optionalDependencies }));
}

/**
 * Of its warnings one matters: something is imported that neither is bundled nor would be installed. That a
 * library only tries to import another is no such thing.
 */
function refuseUnresolved(_level, { code, message }) {
  if (code === "UNRESOLVED_IMPORT") throw new Error(message);
}

async function buildCode() {
  const installed = installedLibraries();
  const bundle = await rolldown({
    input: {
      index: join(SOURCES, "src", "index.ts"),
      "node-20": fileURLToPath(new URL("./node-20.mjs", import.meta.url)),
    },
    cwd: ROOT,
    platform: "node",
    onLog: refuseUnresolved,
    external: (id) => installed.has(id),
    plugins: [bundledFiles(ROOT), jsonAsText(), nativeLibraries()],
    // The form whose unused parts can be left out.
    resolve: { mainFields: ["module", "main"], conditionNames: ["module", "import", "node", "default"] },
    transform: { target: "node20" },
  });
  const { output } = await bundle.write({
    dir: DIST,
    // CommonJS is what both `import` and `require` take on every Node.
    format: "cjs",
    strict: true,
    strictExecutionOrder: true,
    intro: ({ name, isEntry }) => (isEntry && name !== "node-20" ? MISSING_IN_NODE_20 : ""),
    sourcemap: true,
    sourcemapExcludeSources: true,
    entryFileNames: "[name].cjs",
    chunkFileNames: "[name].cjs",
    comments: { legal: true, annotation: false, jsdoc: false },
  });
  await bundle.close();
  const chunks = output.filter(({ type }) => type === "chunk");
  return chunks;
}

rmSync(DIST, { recursive: true, force: true });
const [chunks] = await Promise.all([buildCode(), buildDeclarations(ROOT, DIST)]);
const modules = chunks.flatMap(({ moduleIds }) => moduleIds);
writeFileSync(join(DIST, "THIRD-PARTY-NOTICES.txt"), noticesOf(modules));
