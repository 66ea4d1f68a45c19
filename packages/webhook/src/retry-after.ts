/** Honours the Retry-After of a 429 or 5xx response, as client-go does within the timeout of one call. */
import { setTimeout as pause } from "node:timers/promises";
import type { HttpResponse } from "./http/response-reader.ts";
import { TransportError } from "./http/transport-error.ts";

const RETRIES_MAX = 10;

/** The last response of `send`, which gets the time that is left. Rejects with a TransportError. */
export async function withRetryAfter(
  timeoutMs: number,
  send: (timeoutMs: number) => Promise<HttpResponse>,
): Promise<HttpResponse> {
  const endsAt = performance.now() + timeoutMs;
  for (let retries = 0; ; retries++) {
    const response = await send(Math.max(1, endsAt - performance.now()));
    const waitMs = waitOf(response);
    if (waitMs === undefined || retries >= RETRIES_MAX) return response;
    const leftMs = endsAt - performance.now();
    await pause(Math.min(waitMs, Math.max(0, leftMs)), undefined, { ref: false });
    if (waitMs >= leftMs) throw new TransportError("timeout", "context deadline exceeded");
  }
}

/** The Retry-After delay in milliseconds. */
function waitOf({ status, headers }: HttpResponse): number | undefined {
  const seconds = headers.get("retry-after");
  if ((status !== 429 && status < 500) || seconds === undefined || !/^\d{1,6}$/.test(seconds))
    return undefined;
  return Number(seconds) * 1000;
}
