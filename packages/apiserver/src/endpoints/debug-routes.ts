/** `/debug/pprof` and `/debug/flags` on the API's port. The profilers load with the first request. */
import { readBody } from "../body/read-body.ts";
import type { SetVerbosity } from "../diagnostics/debug-paths.ts";
import type { Routes } from "./fixed-routes.ts";
import { setResponse } from "./host-routes.ts";

/** Bound: the only body is a number. */
const BODY_BYTES_MAX = 64;

/** Adds the routes. */
export function addDebug(router: Routes, setVerbosity: SetVerbosity | undefined): void {
  for (const root of ["/debug/pprof", "/debug/flags"]) {
    router.all([root, `${root}/{*name}`], async (ctx) => {
      const { exchange } = ctx.state;
      const gone = new AbortController();
      exchange.sink.on("close", () => gone.abort());
      exchange.endWell = () => gone.abort();
      if (exchange.isClosed) gone.abort();
      const { serveDebugPath } = await import("../diagnostics/debug-paths.ts");
      const request = {
        method: exchange.method,
        path: exchange.path,
        seconds: exchange.query.text1("seconds"),
        readBody: async () => String(await readBody(exchange, BODY_BYTES_MAX)),
        signal: gone.signal,
      };
      setResponse(ctx, await serveDebugPath(request, setVerbosity));
    });
  }
}
