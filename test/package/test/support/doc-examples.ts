/** The TypeScript and JavaScript examples of the README and the docs. */
import { readdir, readFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { ROOT } from "./installed-package.ts";

/** One code block, as a file. */
export interface DocExample {
  readonly file: string;
  readonly code: string;
  /** It names its file in its first line, and needs a test runner. */
  readonly isTest: boolean;
}

const BLOCK = /^```(ts|typescript|js|javascript)\n([\s\S]*?)^```/gm;

/** A fragment may leave out the import of `startControlPlane`, and the `plane` that it uses. */
function completed(code: string): string {
  const needsPlane = /\bplane\./.test(code) && !/\b(const|let|using) plane\b/.test(code);
  const imports = code.includes('"quorate"') ? "" : 'import { startControlPlane } from "quorate";\n';
  return `${imports}${needsPlane ? "const plane = await startControlPlane();\n" : ""}${code}`;
}

/** All of them. */
export async function readDocExamples(): Promise<DocExample[]> {
  const examples: DocExample[] = [];
  const docs = (await readdir(join(ROOT, "docs"))).filter((name) => name.endsWith(".md"));
  for (const page of ["README.md", ...docs.map((name) => `docs/${name}`)]) {
    for (const [, language = "", code = ""] of (await readFile(join(ROOT, page), "utf8")).matchAll(BLOCK)) {
      const [, named] = /^\/\/ (\S+\.test\.\w+)\n/.exec(code) ?? [];
      const file = named ?? `${basename(page, ".md")}-${examples.length}.m${language[0]}s`;
      examples.push({ file, code: named ? code : completed(code), isTest: named !== undefined });
    }
  }
  return examples;
}
