/** Finds the case files and expands them into steps. */
import { readdirSync } from "node:fs";
import { homedir } from "node:os";
import { join, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { Cases, Draw } from "./cases.ts";
import { type Profile, profileName } from "./profile.ts";
import { Script } from "./script.ts";
import type { Step } from "./step.ts";

/** The folder of this workspace. */
export const HOME = fileURLToPath(new URL("..", import.meta.url));
/** For coverage counters and the recordings of other seeds. */
export const CACHE = join(process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache"), "quorate-compat");
/** That of the committed recordings. */
const RECORDED: Draw = { seed: 1, scale: 1 };

/** An expanded case file. */
export interface CaseFile {
  /** `<group>/<topic>`. */
  readonly name: string;
  readonly profile: Profile;
  readonly steps: readonly Step[];
}

function expand(name: string, { profile, write }: Cases, draw: Draw): CaseFile {
  const script = new Script(name.replaceAll("/", "-"));
  script.kind({ apiVersion: "v1", kind: "Namespace", metadata: { name: script.namespace } }).live();
  script.given({ apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "default" } });
  write(script, draw);
  script.end();
  return { name, profile, steps: script.steps };
}

/**
 * The files whose names start with one of `filters` (a group, a name or a path); all if there is none.
 * Files without a default export hold shared objects and are skipped.
 */
export async function loadCaseFiles(filters: readonly string[], draw = RECORDED): Promise<CaseFile[]> {
  const folder = join(HOME, "cases");
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts"))
    .map((path) => path.slice(0, -3).replaceAll(sep, "/"))
    .sort();
  const wanted = filters.flatMap((filter) => {
    const prefix = filter.replace(/^(.*\/)?cases\//, "").replace(/\.ts$/, "");
    const found = names.includes(prefix) ? [prefix] : names.filter((name) => name.startsWith(prefix));
    if (found.length === 0) throw new Error(`no case file matches ${filter}`);
    return found;
  });
  const files: CaseFile[] = [];
  for (const name of names.filter((one) => filters.length === 0 || wanted.includes(one))) {
    const module: { default?: Cases } = await import(pathToFileURL(join(folder, `${name}.ts`)).href);
    if (module.default) files.push(expand(name, module.default, draw));
  }
  return files;
}

/** The files that can share a server. */
export function byProfile(files: readonly CaseFile[]): CaseFile[][] {
  return [...Map.groupBy(files, ({ profile }) => profileName(profile)).values()];
}
