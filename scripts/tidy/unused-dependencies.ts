/** Every dependency of a package.json is imported; one that only tests need is for development. */
import type { Project, SourceFile } from "./project.ts";

/** Run or read by name, and imported by nobody. */
const WITHOUT_IMPORT =
  /^(@types\/.+|@biomejs\/biome|@aws-cdk\/.+|@kubernetes\/.+|node|turbo|typescript|vite)$/;

/**
 * Dependencies that nothing imports. Those of the root are installed beside the package, whose build checks
 * them.
 */
export function findUnusedDependencies({ packages, sources }: Project): string[] {
  const problems: string[] = [];
  for (const { folder, json } of packages) {
    const own = sources.filter(({ path }) => folder === "" || path.startsWith(`${folder}/`));
    const product = folder.startsWith("packages/") ? own.filter(({ path }) => !/\/test\//.test(path)) : own;
    const check = (names: object | undefined, files: readonly SourceFile[]) => {
      for (const name of Object.keys(names ?? {})) {
        const isNamed = files.some(({ text }) => text.includes(`"${name}"`) || text.includes(`"${name}/`));
        if (isNamed || WITHOUT_IMPORT.test(name)) continue;
        problems.push(`${folder && `${folder}/`}package.json: nothing imports ${name}`);
      }
    };
    if (folder !== "") check(json.dependencies, product);
    check(json.devDependencies, own);
  }
  return problems;
}
