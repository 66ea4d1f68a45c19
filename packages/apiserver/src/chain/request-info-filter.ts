/** Splits the URL, parses the request's RequestInfo and finds the resource that it names, once. */
import type { SchemaRegistry } from "@quorate/schema";
import type { Exchange } from "../exchange.ts";
import { hasApiRoot, parseRequestInfo } from "../request/request-info.ts";
import { parseRequestTarget } from "../request/request-target.ts";
import type { Filter } from "./filter.ts";

/** Sets path, query, info and resource of an exchange. */
export class RequestInfoFilter implements Filter {
  readonly #schema: SchemaRegistry;

  constructor(schema: SchemaRegistry) {
    this.#schema = schema;
  }

  apply(exchange: Exchange): void {
    const { path, rawPath, query } = parseRequestTarget(exchange.request.url ?? "/");
    exchange.path = path;
    exchange.rawPath = rawPath;
    exchange.query = query;
    const info = parseRequestInfo(exchange.method, path, query);
    exchange.info = info;
    if (info.isResource && hasApiRoot(info))
      exchange.resource = this.#schema.findResource(info.group, info.version, info.resource);
  }
}
