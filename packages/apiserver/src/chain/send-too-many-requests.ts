/**
 * The 429 response under overload. It is the same bytes for all and throws nothing: load shedding helps only
 * if rejecting is cheaper than serving.
 */
import type { OutgoingHttpHeaders } from "node:http";
import type { Exchange } from "../exchange.ts";

/** Compat: plain text, as in kube-apiserver; clients explain a 429 themselves. */
const BODY = Buffer.from("Too many requests, please try again later.\n");

/** Sends a 429 with this Retry-After. The rest of the request body is not read. */
export function sendTooManyRequests(
  exchange: Exchange,
  retryAfterSeconds: number,
  extra?: OutgoingHttpHeaders,
): void {
  exchange.terminatedWith = 429;
  exchange.respond(429, "text/plain; charset=utf-8", BODY, {
    "retry-after": String(retryAfterSeconds),
    "x-content-type-options": "nosniff",
    ...extra,
  });
  exchange.request.refuseBody();
}
