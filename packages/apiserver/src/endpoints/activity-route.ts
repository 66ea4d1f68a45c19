/** `/debug/client_activity`: who writes and watches what, as JSON, for the live page. */
import type { ClientActivity } from "../chain/activity-filter.ts";
import type { Routes } from "./fixed-routes.ts";

/** Adds the route; `collect` returns the rows of every process that serves the port. */
export function addActivity(router: Routes, collect: () => Promise<readonly ClientActivity[]>): void {
  router.get("/debug/client_activity", async (ctx) => {
    const rows = await collect();
    ctx.set("content-type", "application/json");
    ctx.body = JSON.stringify(rows);
  });
}
