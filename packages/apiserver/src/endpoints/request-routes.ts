/** `/debug/slow_requests`: where the time of requests went, as JSON, for `quorate why`. */
import type { RequestRecord } from "../timing/request-record.ts";
import type { Routes } from "./fixed-routes.ts";

const PATH = "/debug/slow_requests";

/**
 * Adds it; `collect` gives the records of every process that serves the port. `?auditID=` asks for the
 * requests of that id alone.
 */
export function addRequests(router: Routes, collect: () => Promise<readonly RequestRecord[]>): void {
  router.get(PATH, async (ctx) => {
    const records = await collect();
    const [id] = ctx.state.exchange.query.all("auditID");
    ctx.set("content-type", "application/json");
    ctx.body = JSON.stringify(id === undefined ? records : records.filter(({ auditId }) => auditId === id));
  });
}
