/**
 * The request target (RFC 9112, section 3.2) split into path and query. This is the only place that reads the
 * request's URL to find out what is requested: filters, handlers and proxies all work from the result.
 */
import { badRequest } from "@quorate/object";
import { RequestQuery } from "./request-query.ts";

/** The parts of a request's URL. */
export interface RequestTarget {
  /** Percent-decoded. As in kube-apiserver, `%2F` separates segments like `/` does. */
  readonly path: string;
  /** As the client sent it; for forwarding. */
  readonly rawPath: string;
  readonly query: RequestQuery;
}

const SLASH = 47;
const ORIGIN = /^https?:\/\/[^/?]*/i;
const BROKEN_ESCAPE = /%(?![0-9a-f]{2})/i;
const ESCAPES = /(?:%[0-9a-f]{2})+/gi;

/** Throws a 400 where `url` is neither a path nor an http(s) URL, or has a broken escape in its path. */
export function parseRequestTarget(url: string): RequestTarget {
  const target = url.charCodeAt(0) === SLASH ? url : originForm(url);
  const mark = target.indexOf("?");
  const rawPath = mark < 0 ? target : target.slice(0, mark);
  const query = mark < 0 ? RequestQuery.empty : new RequestQuery(target.slice(mark + 1));
  return { path: decodePath(rawPath), rawPath, query };
}

function originForm(url: string): string {
  if (url === "*") return url;
  const origin = ORIGIN.exec(url)?.[0];
  if (origin === undefined) throw badRequest(`the path ${JSON.stringify(url)} must begin with a slash`);
  const rest = url.slice(origin.length);
  return rest.startsWith("/") ? rest : `/${rest}`;
}

/** Bytes that are not UTF-8 become U+FFFD. They are legal in a path, and proxies forward them as sent. */
function decodePath(path: string): string {
  if (!path.includes("%")) return path;
  if (BROKEN_ESCAPE.test(path)) throw badRequest(`invalid URL escape in the path ${JSON.stringify(path)}`);
  return path.replace(ESCAPES, (run) => Buffer.from(run.replaceAll("%", ""), "hex").toString("utf8"));
}
