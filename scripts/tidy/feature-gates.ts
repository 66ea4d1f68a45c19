/** Every gate that kube-apiserver consults is asked for by our code, or is documented as not honoured. */
import { GATE_LIMITS } from "../../packages/server/src/flags/gate-limits.ts";
import { API_SERVER_GATES } from "../../packages/server/src/generated/api-server-gates.ts";
import type { Project } from "./project.ts";

const PRODUCT = /^packages\/[^/]+\/src\//;
/** These name gates without acting on them. */
const LISTS = /\/(feature-gates|api-server-gates|gate-limits)\.ts$|\/generated\/(api\/|descriptions)/;
const COMMENT = /\/\*[\s\S]*?\*\/|^\s*\/\/.*/gm;

/** The gates that no code asks for, although `GATE_LIMITS` does not list them. */
export function findIgnoredGates({ texts }: Project): string[] {
  const asked = new Set<string>();
  for (const { path, text } of texts) {
    if (!PRODUCT.test(path) || LISTS.test(path)) continue;
    // As a string, or as the key of a table.
    for (const [, quoted, key] of text
      .replace(COMMENT, "")
      .matchAll(/"([A-Z]\w+)"|(?:^ +|\{ )([A-Z]\w+)[:(]/gm)) {
      asked.add(quoted ?? key!);
    }
  }
  return API_SERVER_GATES.filter((gate) => !asked.has(gate) && GATE_LIMITS[gate] === undefined);
}

/** Problems with the gates that are, and are not, honoured. */
export function checkFeatureGates(project: Project): string[] {
  const page = project.texts.find(({ path }) => path === "docs/feature-gates.md")?.text ?? "";
  const undocumented = Object.keys(GATE_LIMITS).filter((gate) => !page.includes(`\`${gate}\``));
  return [
    ...findIgnoredGates(project).map((gate) => `${gate}: honour it, or list it in gate-limits.ts`),
    ...undocumented.map((gate) => `${gate}: list it in docs/feature-gates.md`),
  ];
}
