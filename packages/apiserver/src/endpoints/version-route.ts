/** `/version`: always indented JSON, as in kube-apiserver. */
import { serverVersion } from "../server-version.ts";
import type { Routes } from "./fixed-routes.ts";

/** Adds the route; it serves the same bytes each time. */
export function addVersion(router: Routes): void {
  const body = Buffer.from(JSON.stringify(serverVersion(), null, 2));
  router.get("/version", (ctx) => {
    ctx.set("content-type", "application/json");
    ctx.body = body;
  });
}
