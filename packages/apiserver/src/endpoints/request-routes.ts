/** `/debug/slow_requests`: the latency breakdown of slow requests, as JSON, for `quorate why`. */
import type { RequestRecord } from "../timing/request-record.ts";
import type { Routes } from "./fixed-routes.ts";

const PATH = "/debug/slow_requests";

/**
 * Adds the route; `collect` returns the records of every process that serves the port. `?auditID=` selects
 * the requests with that id.
 */
export function addRequests(router: Routes, collect: () => Promise<readonly RequestRecord[]>): void {
  router.get(PATH, async (ctx) => {
    const records = await collect();
    const [id] = ctx.state.exchange.query.all("auditID");
    ctx.set("content-type", "application/json");
    ctx.body = JSON.stringify(id === undefined ? records : records.filter(({ auditId }) => auditId === id));
  });
}
