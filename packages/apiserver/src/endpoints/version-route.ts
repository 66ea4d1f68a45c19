/** `/version`: always indented JSON, as in kube-apiserver. */

import type { EffectiveVersion } from "@quorate/base/kubernetes-version";
import { serverVersion } from "../server-version.ts";
import type { Routes } from "./fixed-routes.ts";

/** Adds the route; it serves the same bytes each time. */
export function addVersion(router: Routes, version: EffectiveVersion): void {
  const body = Buffer.from(JSON.stringify(serverVersion(version), null, 2));
  router.get("/version", (ctx) => {
    ctx.set("content-type", "application/json");
    ctx.body = body;
  });
}
