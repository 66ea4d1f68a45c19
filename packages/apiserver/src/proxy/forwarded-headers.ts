/**
 * Which headers pass through the proxy. Hop-by-hop headers are dropped (RFC 9110, section 7.6.1), and so are
 * the client's credentials: a backend learns the user's identity only from us.
 */
import type { IncomingHttpHeaders, OutgoingHttpHeaders } from "node:http";
import { wireText } from "@quorate/http2";
import type { Exchange } from "../exchange.ts";
import { TOKEN_PROTOCOL } from "../response/web-socket-sink.ts";

const OF_CONNECTION: ReadonlySet<string> = new Set([
  ...["connection", "proxy-connection", "keep-alive", "proxy-authenticate", "proxy-authorization"],
  ...["te", "trailer", "transfer-encoding", "upgrade", "http2-settings"],
]);
/** Credentials, impersonation headers, and headers of earlier proxies. */
const OF_CLIENT = /^(authorization|expect|impersonate-.*|x-remote-(user|uid|group|extra-.*))$/;
/** The CORS headers and the date are ours. */
const OF_SERVER = /^(access-control-allow-(credentials|headers|methods|origin)|date)$/;
const PROTOCOLS = "sec-websocket-protocol";

/** The headers sent to the backend; names in lower case. */
export function requestHeaders(exchange: Exchange): OutgoingHttpHeaders {
  const { headers, request, auditId } = exchange;
  const dropped = namedByConnection(headers);
  const forwarded: OutgoingHttpHeaders = {};
  for (const name in headers) {
    const value = headers[name];
    if (value === undefined || OF_CONNECTION.has(name) || dropped.has(name) || OF_CLIENT.test(name)) continue;
    forwarded[name] = Array.isArray(value) ? value.map(wireText) : wireText(value);
  }
  const protocols = headers[PROTOCOLS]?.split(",").filter((one) => !one.trim().startsWith(TOKEN_PROTOCOL));
  if (protocols !== undefined) forwarded[PROTOCOLS] = protocols.join(",").trim();
  const client = request.socket.remoteAddress?.replace(/^::ffff:(?=\d+\.)/, "");
  const before = headers["x-forwarded-for"];
  if (client !== undefined) forwarded["x-forwarded-for"] = before ? `${before}, ${client}` : client;
  forwarded["audit-id"] = wireText(auditId);
  return forwarded;
}

/** The backend's response headers that the client gets. */
export function responseHeaders(headers: IncomingHttpHeaders): OutgoingHttpHeaders {
  const dropped = namedByConnection(headers);
  const forwarded: OutgoingHttpHeaders = {};
  for (const name in headers) {
    if (OF_CONNECTION.has(name) || dropped.has(name) || OF_SERVER.test(name)) continue;
    forwarded[name] = headers[name];
  }
  // Ours is kept, and the backend's is appended.
  delete forwarded["audit-id"];
  const caching = headers["cache-control"];
  if (caching !== undefined) forwarded["cache-control"] = joinCaching(caching);
  return forwarded;
}

/** Compat: our own Cache-Control comes first, and both apply. */
function joinCaching(caching: string): string {
  const own = ["no-cache", "private"];
  const others = caching.split(",").map((one) => one.trim());
  return [...new Set([...own, ...others])].join(", ");
}

function namedByConnection({ connection }: IncomingHttpHeaders): ReadonlySet<string> {
  return new Set((connection ?? "").split(",").map((name) => name.trim().toLowerCase()));
}
