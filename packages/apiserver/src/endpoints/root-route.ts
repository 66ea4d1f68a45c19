/** `/`: the paths that are served. */
import type { Routes } from "./fixed-routes.ts";

/**
 * Adds the route after all others. It lists them, except for debug routes, plus the current result of
 * `paths`, since the groups of CRDs change.
 */
export function addRoot(router: Routes, paths: () => string[]): void {
  const fixed = router.stack.map(({ path }) => String(path)).filter((path) => !/[:*]|^\/debug\//.test(path));
  router.get("/", (ctx) => {
    ctx.set("content-type", "application/json");
    ctx.body = JSON.stringify({ paths: [...new Set([...fixed, ...paths()])].sort() }, null, 2);
  });
}
