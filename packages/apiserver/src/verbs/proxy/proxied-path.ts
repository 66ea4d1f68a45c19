/**
 * The path after `/proxy`. Dot segments and empty segments are resolved before admission sees it, as
 * kube-apiserver resolves them before it forwards: what a policy allows is what the backend gets.
 *
 *   /api/v1/namespaces/a/pods/web/proxy/b/../../c%20d/?e  ->  admitted "/c d/", forwarded "/c%20d/?e"
 */
import { posix } from "node:path";
import { type JsonObject, stringIn } from "@quorate/object";
import type { RequestInfo } from "../../request/request-info.ts";
import type { ResourceRequest } from "../../resource-request.ts";

/** The URL of a request for a proxy subresource, escaped. */
export interface ProxiedPath {
  /** Up to and including `/proxy`. */
  readonly prefix: string;
  /** "" where nothing follows, not even a slash. */
  readonly path: string;
  /** With its question mark, or "". */
  readonly query: string;
}

/** Segments of `/api/v1/RESOURCE/NAME/proxy`, with the empty one before the first slash. */
const PREFIX_SEGMENTS = 6;
const SEPARATOR = /(\/|%2f)/i;

/** The decoded path that admission sees: "", or one that begins with a slash. */
export function subpathOf(info: RequestInfo): string {
  const given = givenSubpath(info);
  return given === "" ? "" : posix.normalize(given);
}

/** `options` are the admitted ones. Where their path is the one that the client sent, its escapes stay. */
export function proxiedPath({ exchange, info, query }: ResourceRequest, options: JsonObject): ProxiedPath {
  // Segments and separators in turn.
  const tokens = exchange.rawPath.split(SEPARATOR);
  const end = 2 * (PREFIX_SEGMENTS + (info.hasNamespacePrefix ? 2 : 0));
  const segments = tokens.slice(0, end).filter((_token, at) => at % 2 === 0);
  const raw = tokens.length < end ? "" : `/${tokens.slice(end).join("")}`;
  const admitted = stringIn(options, "path");
  let path = raw;
  if (admitted !== subpathOf(info)) path = escapeSegments(posix.join("/", admitted));
  else if (admitted !== givenSubpath(info)) path = normalizeRaw(raw);
  return { prefix: segments.join("/"), path, query: query.text === "" ? "" : `?${query.text}` };
}

function givenSubpath({ path, rest }: RequestInfo): string {
  const joined = rest.length === 0 ? "" : `/${rest.join("/")}`;
  return path.endsWith("/") ? `${joined}/` : joined;
}

function normalizeRaw(raw: string): string {
  return posix.normalize(raw.replace(/%2[ef]/gi, decodeURIComponent));
}

function escapeSegments(path: string): string {
  return path.toWellFormed().split("/").map(encodeURIComponent).join("/");
}
