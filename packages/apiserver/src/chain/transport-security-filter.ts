/** Tells browsers to come by HTTPS alone (RFC 6797). */
import type { Filter } from "./filter.ts";

/** Only there where directives are given; in front of CORS, which may answer. */
export function transportSecurityFilter(directives: string): Filter {
  const headers = { "strict-transport-security": directives };
  return { apply: (exchange) => exchange.addHeaders(headers) };
}
