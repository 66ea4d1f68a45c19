/**
 * Writes packages/schema/src/generated/api: a TypeScript type for each struct of the kind tables, a file for
 * each API version. Run it after the tables change: `node scripts/generate-api-types.ts`. Needs no Go.
 */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { API_TYPES_FOLDER, apiTypeFiles } from "./generate/api-types.ts";

const folder = join(import.meta.dirname, "..", API_TYPES_FOLDER);
rmSync(folder, { recursive: true, force: true });
for (const [path, text] of apiTypeFiles()) {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}
