/** Routes that the server's host adds, which belong to the surrounding program and not to the API. */
import { readBody } from "../body/read-body.ts";
import type { RouteContext, Routes } from "./fixed-routes.ts";

/** The response of a host endpoint. */
export interface HostResponse {
  readonly status?: number;
  readonly type: string;
  readonly body: string | Buffer;
  readonly headers?: Readonly<Record<string, string>>;
}

/**
 * One path. The chain has authenticated and authorized before, as for any non-resource path; what it throws
 * becomes a Status.
 */
export interface HostEndpoint {
  readonly method: "get" | "post";
  readonly path: string;
  /** The authorizer allows it for everyone; a browser requests several such paths at a time. */
  readonly isOpen?: boolean;
  /** `body` is empty for a get. */
  serve(body: Buffer): HostResponse | Promise<HostResponse>;
}

const NOTHING = Buffer.alloc(0);

/** Adds the host's endpoints. */
export function addHostEndpoints(
  router: Routes,
  endpoints: readonly HostEndpoint[],
  bodyBytesMax: number,
): void {
  for (const { method, path, serve } of endpoints) {
    router[method](path, async (ctx) => {
      const sent = method === "get" ? NOTHING : await readBody(ctx.state.exchange, bodyBytesMax);
      setResponse(ctx, await serve(sent));
    });
  }
}

/** Makes this the response of a route. */
export function setResponse(ctx: RouteContext, { status = 200, type, body, headers }: HostResponse): void {
  ctx.status = status;
  ctx.set({ ...headers, "content-type": type, "x-content-type-options": "nosniff" });
  ctx.body = body;
}
