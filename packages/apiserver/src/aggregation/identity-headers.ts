/**
 * Front-proxy headers, which pass the user's identity to an aggregated API server. It trusts them because of
 * our front-proxy client certificate.
 */
import type { OutgoingHttpHeaders } from "node:http";
import type { UserInfo } from "@quorate/auth";
import { wireText } from "@quorate/http2";

/**
 * Matches what a header name may not contain (RFC 9110, section 5.6.2), and the percent sign that escapes it.
 */
const UNFIT = /[^!#$&'*+.^_`|~0-9A-Za-z-]/g;

/** The headers of a request on behalf of the user. */
export function identityHeaders({ name, uid, groups, extra }: UserInfo): OutgoingHttpHeaders {
  const headers: OutgoingHttpHeaders = { "x-remote-user": wireText(name) };
  if (uid !== "") headers["x-remote-uid"] = wireText(uid);
  if (groups.length > 0) headers["x-remote-group"] = groups.map(wireText);
  for (const [key, values] of Object.entries(extra)) {
    const escaped = wireText(key).replace(UNFIT, (byte) => `%${hex(byte.charCodeAt(0))}`);
    headers[`x-remote-extra-${escaped.toLowerCase()}`] = values.map(wireText);
  }
  return headers;
}

function hex(byte: number): string {
  return byte.toString(16).toUpperCase().padStart(2, "0");
}
