/** CORS. Runs before authentication, since a browser's preflight request has no credentials. */
import type { OutgoingHttpHeaders } from "node:http";
import { CodedError } from "@quorate/base";
import { CelError, compileRegex, type Regex } from "@quorate/cel";
import type { Exchange } from "../exchange.ts";
import type { Filter } from "./filter.ts";

const NO_CONTENT = 204;
const ALLOWED: OutgoingHttpHeaders = {
  "access-control-allow-methods": "POST, GET, OPTIONS, PUT, DELETE, PATCH",
  "access-control-allow-headers":
    "Content-Type, Content-Length, Accept-Encoding, X-CSRF-Token, Authorization, X-Requested-With, " +
    "If-Modified-Since",
  "access-control-expose-headers": "Date",
  "access-control-allow-credentials": "true",
};

/** Installed only if origins are allowed. */
export class CorsFilter implements Filter {
  readonly #origins: readonly Regex[];

  /** Throws BAD_PATTERN for an invalid regular expression. */
  constructor(patterns: readonly string[]) {
    this.#origins = patterns.map((pattern) => {
      const regex = compileRegex(pattern);
      if (regex instanceof CelError) throw new CodedError("BAD_PATTERN", regex.message);
      return regex;
    });
  }

  apply(exchange: Exchange): void {
    const { origin } = exchange.headers;
    if (!origin || !this.#origins.some((allowed) => allowed.test(origin) === true)) return;
    exchange.addHeaders({ "access-control-allow-origin": origin, ...ALLOWED });
    if (exchange.method === "OPTIONS") exchange.respondEmpty(NO_CONTENT);
  }
}
