/**
 * No two files import each other, directly or through others, not even for types.
 */
import { type Project, resolveImport } from "./project.ts";

/** One line for each cycle found, as the files along it. */
export function findCycles(project: Project): string[] {
  const homes = new Map(
    project.packages.flatMap(({ name, folder, json }) =>
      Object.entries(json.exports ?? {}).map(([key, file]) => [name + key.slice(1), folder + file.slice(1)]),
    ),
  );
  const edges = new Map<string, string[]>();
  for (const { path, imports } of project.sources) {
    const targets: string[] = [];
    for (const { specifier } of imports) {
      const target = specifier.startsWith(".") ? resolveImport(path, specifier) : homes.get(specifier);
      if (target) targets.push(target);
    }
    edges.set(path, targets);
  }
  const cycles: string[] = [];
  const done = new Set<string>();
  const trail: string[] = [];
  const visit = (path: string): void => {
    const at = trail.indexOf(path);
    if (at >= 0) cycles.push([...trail.slice(at), path].join(" -> "));
    if (at >= 0 || done.has(path)) return;
    trail.push(path);
    for (const target of edges.get(path) ?? []) visit(target);
    trail.pop();
    done.add(path);
  };
  for (const path of edges.keys()) visit(path);
  return cycles;
}
