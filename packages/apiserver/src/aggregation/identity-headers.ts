/** How a server behind us learns who asks: headers that it believes because of the certificate we show. */
import type { OutgoingHttpHeaders } from "node:http";
import type { UserInfo } from "@quorate/auth";
import { wireText } from "@quorate/http2";

/**
 * What a header's name may have (RFC 9110, section 5.6.2), but for the percent sign that escapes the rest.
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
