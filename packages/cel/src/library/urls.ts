/** `url('https://example.com/')`: absolute URLs and absolute paths, as Go's net/url reads them. */
import { goQuote, objectJson } from "@quorate/object";
import { Boxed, struct, type Type } from "../type/type.ts";
import { CelError } from "../value/cel-error.ts";
import { CelMap } from "../value/collection.ts";
import { declare } from "./declaration.ts";

const URL_TYPE = struct("kubernetes.URL");

interface Parts {
  readonly scheme: string;
  readonly user: string;
  readonly host: string;
  /** As it was written, valid. */
  readonly path: string;
  readonly query: string;
  readonly rest: string;
}

class Url extends Boxed {
  readonly parts: Parts;

  constructor(parts: Parts) {
    super();
    this.parts = parts;
  }

  get type(): Type {
    return URL_TYPE;
  }

  equals(other: unknown): boolean {
    return other instanceof Url && objectJson(other.parts) === objectJson(this.parts);
  }
}

/** Why a string is not a URL. */
class UrlProblem extends Error {}

function fail(problem: string): never {
  throw new UrlProblem(problem);
}

function parse(text: string): Parts {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is refused
  if (/[\x00-\x1f\x7f]/.test(text)) fail("net/url: invalid control character in URL");
  if (text === "") fail("empty url");
  const none: Parts = { scheme: "", user: "", host: "", path: "", query: "", rest: "" };
  if (text === "*") return { ...none, path: "*" };
  const [, scheme = ""] = /^([A-Za-z][A-Za-z0-9+.-]*):/.exec(text) ?? [];
  if (text.startsWith(":")) fail("missing protocol scheme");
  const [, beforeQuery = "", query = ""] = /^([^?]*)(?:\?(.*))?$/s.exec(
    text.slice(scheme ? scheme.length + 1 : 0),
  )!;
  const found = { ...none, scheme: scheme.toLowerCase(), query: query.replace(/#.*$/s, "") };
  if (!beforeQuery.startsWith("/"))
    return scheme ? { ...found, rest: beforeQuery } : fail("invalid URI for request");
  if (!scheme || !beforeQuery.startsWith("//")) return { ...found, path: checkPath(beforeQuery) };
  const [, authority = "", path = ""] = /^\/\/([^/]*)(.*)$/s.exec(beforeQuery)!;
  return { ...found, ...parseAuthority(authority), path: checkPath(path) };
}

function checkEscapes(text: string): string {
  const wrong = /%(?![0-9a-fA-F]{2})(.{0,2})/su.exec(text);
  return wrong ? fail(`invalid URL escape ${goQuote(`%${wrong[1]}`)}`) : text;
}

function checkPath(path: string): string {
  return checkEscapes(path.replace(/#.*$/s, ""));
}

function parseAuthority(authority: string): { user: string; host: string } {
  const at = authority.lastIndexOf("@");
  const user = at < 0 ? "" : authority.slice(0, at);
  if (!/^[A-Za-z0-9\-._:~!$&'()*+,;=%@]*$/.test(user)) fail("net/url: invalid userinfo");
  const host = authority.slice(at + 1);
  const end = host.startsWith("[") ? host.lastIndexOf("]") : -1;
  if (host.startsWith("[") && end < 0) fail("missing ']' in host");
  const colon = host.indexOf(":", end + 1);
  const port = end >= 0 ? host.slice(end + 1) : colon < 0 ? "" : host.slice(colon);
  if (!/^(?::\d*)?$/.test(port)) fail(`invalid port ${goQuote(port)} after host`);
  const escaped = /%(?:[0-7][0-9a-fA-F]|$|.)/su.exec(end < 0 ? host : "");
  if (escaped) fail(`invalid URL escape ${goQuote(escaped[0])}`);
  const odd = /[ "<>\\^`{|}]/.exec(host);
  return odd ? fail(`invalid character ${goQuote(odd[0])} in host name`) : { user, host };
}

/** Parses a URL, or returns Go's error message. */
export function parseUrl(text: string): Url | CelError {
  try {
    return new Url(parse(text));
  } catch (error) {
    if (error instanceof UrlProblem) return new CelError(`parse ${goQuote(text)}: ${error.message}`);
    throw error;
  }
}

function toUrl(text: string): unknown {
  const url = parseUrl(text);
  if (!(url instanceof CelError)) return url;
  return new CelError(`URL parse error during conversion from string: ${url.message}`);
}

/** The path as written if that is a valid encoding, otherwise escaped again. */
function escapedPath({ parts: { path } }: Url): string {
  if (path === "*" || /^(?:[A-Za-z0-9\-._~!$&'()*+,;=:@/[\]]|%[0-9a-fA-F]{2})*$/.test(path)) return path;
  const bytes = Buffer.from(path, "utf8").toString("latin1");
  const plain = bytes.replace(/%([0-9a-fA-F]{2})/g, (_, hex) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return plain.replace(/[^A-Za-z0-9\-._~$&+,/:;=@]/g, (char) => {
    return `%${char.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0")}`;
  });
}

function decodeQuery(text: string): string | undefined {
  try {
    return decodeURIComponent(text.replaceAll("+", " "));
  } catch {
    return undefined;
  }
}

/** Parameters with all their values; malformed ones are left out. */
function queryOf({ parts: { query } }: Url): CelMap {
  const values = new CelMap();
  for (const part of query.split("&")) {
    if (part === "" || part.includes(";")) continue;
    const equals = part.indexOf("=");
    const key = decodeQuery(equals < 0 ? part : part.slice(0, equals));
    const value = decodeQuery(equals < 0 ? "" : part.slice(equals + 1));
    if (key === undefined || value === undefined) continue;
    const known = values.get(key) as string[] | undefined;
    if (known) known.push(value);
    else values.set(key, [value]);
  }
  return values;
}

const portOf = ({ parts: { host } }: Url) => /:(\d*)$/.exec(host)?.[1] ?? "";
const hostnameOf = ({ parts: { host } }: Url) =>
  host.startsWith("[") ? host.slice(1, host.lastIndexOf("]")) : host.replace(/:\d*$/, "");

/** Functions of URLs. */
export const URLS = declare(
  {
    "string_to_url: url(string) -> URL": toUrl,
    "url_get_scheme: (URL).getScheme() -> string": ({ parts }: Url) => parts.scheme,
    "url_get_host: (URL).getHost() -> string": ({ parts }: Url) => parts.host,
    "url_get_hostname: (URL).getHostname() -> string": hostnameOf,
    "url_get_port: (URL).getPort() -> string": portOf,
    "url_get_escaped_path: (URL).getEscapedPath() -> string": escapedPath,
    "url_get_query: (URL).getQuery() -> map<string, list<string>>": queryOf,
    "is_url_string: isURL(string) -> bool": (text: string) => !(parseUrl(text) instanceof CelError),
  },
  { URL: URL_TYPE },
);
