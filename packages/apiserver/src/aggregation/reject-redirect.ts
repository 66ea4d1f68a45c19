/** An aggregated API server must not redirect clients, which would send their credentials elsewhere. */
import { Readable } from "node:stream";
import type { BackendResponse } from "../proxy/backend.ts";

const REFUSAL = "the backend attempted to redirect this request, which is not permitted";

/** Returns the response, or a 502 instead of a redirect. */
export function rejectRedirect(response: BackendResponse): BackendResponse {
  const { status, headers } = response;
  if (status < 300 || status > 399 || headers.location === undefined) return response;
  response.body.destroy();
  return {
    status: 502,
    headers: { "content-type": "text/plain; charset=utf-8", "content-length": String(REFUSAL.length) },
    body: Readable.from([Buffer.from(REFUSAL)]),
    isWhole: () => true,
  };
}
