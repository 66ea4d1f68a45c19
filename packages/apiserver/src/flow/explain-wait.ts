/**
 * The header that explains why a request was queued or rejected (`flow-header.ts`):
 *
 *   x-quorate-flow: waited=1.204, ahead=12, own=11, level="workload-low", behind="jane"
 *
 * `waited` is in seconds; `ahead` counts the requests in its queue on arrival, `own` those of the same client
 * that waited at its level. Names of priority levels and other clients are shown only to users who may read
 * them elsewhere.
 */
import type { AccessAttributes, Authorizer } from "@quorate/auth";
import { wireText } from "@quorate/http2";
import type { Exchange } from "../exchange.ts";
import { DUMP_REQUESTS_PATH } from "./flow-paths.ts";
import type { FlowTicket } from "./flow-ticket.ts";

/** A user who may read this sees all requests. */
const SEEING_ALL: AccessAttributes = {
  isResource: false,
  verb: "get",
  group: "",
  version: "",
  resource: "",
  subresource: "",
  namespace: "",
  name: "",
  path: DUMP_REQUESTS_PATH,
};

function quoted(text: string): string {
  return wireText(JSON.stringify(text));
}

/** The header's value as of now. */
export function explainWait(
  authorizer: Authorizer,
  exchange: Exchange,
  { flow, request }: FlowTicket,
  nowMs: number,
): string {
  const { reason, ahead, ownWaiting } = request;
  const parts = [
    `waited=${(request.waitedMs(nowMs) / 1000).toFixed(3)}`,
    `ahead=${ahead}`,
    `own=${ownWaiting}`,
    ...(reason === undefined ? [] : [`refused=${reason}`]),
  ];
  const result = authorizer.authorize(exchange.user!, SEEING_ALL);
  // Compat: kube-apiserver hides these names from clients. An asynchronous authorization is not awaited.
  if (!(result instanceof Promise) && result.decision === "allow") {
    const heaviest = flow.level.heaviestClient();
    parts.push(`level=${quoted(flow.level.name)}`);
    if (heaviest) parts.push(`behind=${quoted(heaviest.name)}`);
  }
  return parts.join(", ");
}
