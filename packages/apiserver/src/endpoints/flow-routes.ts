/** `/debug/api_priority_and_fairness/...`: queued and executing requests, in tables and as JSON. */
import { dumpLevels, dumpQueues, dumpRequests } from "../flow/dump-flows.ts";
import { DUMP_LEVELS_PATH, DUMP_QUEUES_PATH, DUMP_REQUESTS_PATH, STATE_PATH } from "../flow/flow-paths.ts";
import type { FlowView } from "../flow/flow-view.ts";
import type { Routes } from "./fixed-routes.ts";

const TEXT = "text/plain; charset=utf-8";

/** Adds the routes; `collect` returns the APF state of every process that serves the port. */
export function addFlows(router: Routes, collect: () => Promise<readonly FlowView[]>): void {
  const add = (path: string, type: string, show: (views: readonly FlowView[], details: boolean) => string) =>
    router.get(path, async (ctx) => {
      const views = await collect();
      ctx.set("content-type", type);
      ctx.body = show(views, ctx.state.exchange.query.text1("includeRequestDetails") !== "");
    });
  add(DUMP_LEVELS_PATH, TEXT, dumpLevels);
  add(DUMP_QUEUES_PATH, TEXT, dumpQueues);
  add(DUMP_REQUESTS_PATH, TEXT, dumpRequests);
  add(STATE_PATH, "application/json", (views) => JSON.stringify(views));
}
