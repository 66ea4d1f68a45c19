/** Runs the compiler as a strict user would: libraries are checked too. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { type Project, ROOT } from "./installed-package.ts";

/** What is compiled, and how. */
export interface CompileOptions {
  readonly module: string;
  readonly files: readonly string[];
  /** As in tsconfig.json; none where absent. */
  readonly types?: readonly string[];
  readonly skipLibCheck?: boolean;
}

/** What the compiler complains of; empty where all is well. */
export async function compile(
  project: Project,
  { module, files, types = [], skipLibCheck = false }: CompileOptions,
): Promise<string> {
  const compilerOptions = {
    module,
    target: "es2022",
    strict: true,
    skipLibCheck,
    checkJs: true,
    noEmit: true,
    types,
    typeRoots: [join(ROOT, "node_modules", "@types")],
  };
  await project.write("tsconfig.json", JSON.stringify({ compilerOptions, files }));
  const compiler = join(ROOT, "node_modules", "typescript", "bin", "tsc");
  return new Promise((done) => {
    execFile(process.execPath, [compiler, "-p", project.folder], (error, stdout, stderr) => {
      done(stdout + stderr || (error?.message ?? ""));
    });
  });
}
