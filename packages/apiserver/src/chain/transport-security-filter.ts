/** HTTP Strict Transport Security (HSTS, RFC 6797). */
import type { Filter } from "./filter.ts";

/** Installed only if directives are given; runs before CORS, which may respond. */
export function transportSecurityFilter(directives: string): Filter {
  const headers = { "strict-transport-security": directives };
  return { apply: (exchange) => exchange.addHeaders(headers) };
}
