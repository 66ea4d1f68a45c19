/**
 * What a request is about, parsed once from method, path and query, and read by every filter after that: the
 * same rules as kube-apiserver's RequestInfo. It has the shape of AccessAttributes, so that authorization
 * allocates nothing.
 *
 *   GET    /api/v1/namespaces/a/pods?watch=1           watch pods in a
 *   PUT    /apis/apps/v1/namespaces/a/deployments/b/status   update deployments/status b in a
 *   GET    /api/v1/namespaces/a                        get namespaces a (namespace a as well)
 *   GET    /healthz                                    not a resource request; verb get, path /healthz
 */
import type { AccessAttributes } from "@quorate/auth";
import { BoundedCache } from "@quorate/base";
import { badRequest, checkPathSegment, parseFieldSelector } from "@quorate/object";
import type { RequestQuery } from "./request-query.ts";

/** What the path and method of a request say. Immutable. */
export interface RequestInfo extends AccessAttributes {
  /** `api` or `apis`; "" for other paths. */
  readonly apiPrefix: string;
  /** Path segments after resource, name and subresource; only the routes of proxies have some. */
  readonly rest: readonly string[];
  /** The legacy prefix /watch/ or /proxy/ names the verb. */
  readonly verbByPath: boolean;
  /** Whether the path has a name segment; `name` may also come from a field selector. */
  readonly hasName: boolean;
  /** Whether `namespaces/NS/` precedes the resource, even with an empty NS. */
  readonly hasNamespacePrefix: boolean;
}

const READING_VERBS: ReadonlySet<string> = new Set(["get", "list", "watch"]);
const SELECTING_VERBS: ReadonlySet<string> = new Set(["list", "watch", "deletecollection"]);
const NO_SELECTORS = {};
const NAMESPACE_SUBRESOURCES: ReadonlySet<string> = new Set(["status", "finalize"]);
const VERBS: ReadonlyMap<string, string> = new Map([
  ["POST", "create"],
  ["GET", "get"],
  ["HEAD", "get"],
  ["PUT", "update"],
  ["PATCH", "patch"],
  ["DELETE", "delete"],
]);
const NO_REST: readonly string[] = [];

/** Requests that change nothing. */
export function isReading({ isResource, verb }: RequestInfo): boolean {
  return READING_VERBS.has(verb) || (!isResource && verb === "head");
}

/**
 * Whether a resource request begins with the root of a group version. Attributes are also parsed from
 * `//api/v1/...` and `/apis//v1/...`, but no route has such a path.
 */
export function hasApiRoot({ path, apiPrefix, group, version }: RequestInfo): boolean {
  return !path.startsWith("//") && version !== "" && (apiPrefix === "api" || group !== "");
}

/** `path` is decoded, `method` upper case. */
export function parseRequestInfo(method: string, path: string, query: RequestQuery): RequestInfo {
  const isWatch = query.isTrue("watch");
  const parts = isWatch ? splitWatchedPath(path) : splitPath(path);
  const apiPrefix = parts[0]!;
  const isGrouped = apiPrefix === "apis";
  if (parts.length < (isGrouped ? 4 : 3) || (!isGrouped && apiPrefix !== "api")) {
    return nonResource(method, path);
  }
  const group = isGrouped ? parts[1]! : "";
  let at = isGrouped ? 2 : 1;
  const version = parts[at++]!;

  let verb = VERBS.get(method) ?? "";
  let verbByPath = false;
  if (parts[at] === "watch" || parts[at] === "proxy") {
    if (parts.length - at < 2) throw badRequest(`unable to determine kind and namespace from url, ${path}`);
    verb = parts[at++]!;
    verbByPath = true;
  }

  let namespace = "";
  let hasNamespacePrefix = false;
  if (parts[at] === "namespaces" && parts.length > at + 1) {
    namespace = parts[at + 1]!;
    hasNamespacePrefix = parts.length > at + 2 && !NAMESPACE_SUBRESOURCES.has(parts[at + 2]!);
    if (hasNamespacePrefix) at += 2;
  }
  const resource = parts[at]!;
  let name = parts[at + 1] ?? "";
  const hasName = name !== "";
  const subresource = verb === "proxy" ? "" : (parts[at + 2] ?? "");
  const rest = parts.length > at + 3 ? parts.slice(at + 3) : NO_REST;

  if (name === "" && verb === "get") {
    verb = isWatch ? "watch" : "list";
    name = selectedName(query);
  } else if (name === "" && verb === "delete") verb = "deletecollection";

  return {
    isResource: true,
    apiPrefix,
    verb,
    group,
    version,
    resource,
    subresource,
    namespace,
    name,
    path,
    rest,
    verbByPath,
    hasName,
    hasNamespacePrefix,
    ...(!verbByPath && SELECTING_VERBS.has(verb) && selectorsOf(query)),
  };
}

/** What a collection is narrowed to, for authorizers that allow a part of it. */
function selectorsOf(query: RequestQuery): Pick<RequestInfo, "fieldSelector" | "labelSelector"> {
  const fieldSelector = query.text1("fieldSelector");
  const labelSelector = query.text1("labelSelector");
  return fieldSelector === "" && labelSelector === "" ? NO_SELECTORS : { fieldSelector, labelSelector };
}

/** A list of one object by field selector is authorized under the object's name. */
function selectedName(query: RequestQuery): string {
  const selector = query.text1("fieldSelector");
  if (selector === "") return "";
  try {
    const name = parseFieldSelector(selector).exactValue("metadata.name") ?? "";
    return checkPathSegment(name).length === 0 ? name : "";
  } catch {
    return "";
  }
}

/** Bound: open watches keep the segments of their paths, and a hundred thousand have few different ones. */
const watchedPaths = new BoundedCache<string, readonly string[]>(4_096);
const WATCHED_PATH_LENGTH_MAX = 256;

function splitWatchedPath(path: string): readonly string[] {
  if (path.length > WATCHED_PATH_LENGTH_MAX) return splitPath(path);
  let parts = watchedPaths.get(path);
  if (parts === undefined) {
    // The path is a slice of the URL, and would retain a query of any length.
    const copy = structuredClone(path);
    parts = splitPath(copy);
    watchedPaths.set(copy, parts);
  }
  return parts;
}

function splitPath(path: string): string[] {
  let start = 0;
  let end = path.length;
  while (start < end && path.charCodeAt(start) === 47) start++;
  while (end > start && path.charCodeAt(end - 1) === 47) end--;
  return path.slice(start, end).split("/");
}

function nonResource(method: string, path: string): RequestInfo {
  return {
    isResource: false,
    apiPrefix: "",
    verb: method.toLowerCase(),
    group: "",
    version: "",
    resource: "",
    subresource: "",
    namespace: "",
    name: "",
    path,
    rest: NO_REST,
    verbByPath: false,
    hasName: false,
    hasNamespacePrefix: false,
  };
}

const LONG_VERBS: ReadonlySet<string> = new Set(["watch", "proxy"]);
const LONG_SUBRESOURCES: ReadonlySet<string> = new Set(["attach", "exec", "proxy", "log", "portforward"]);

/** Requests that stay open: no deadline, not counted as in flight. */
export function isLongRunning(info: RequestInfo): boolean {
  if (!info.isResource) return info.path.startsWith("/debug/pprof/");
  return LONG_VERBS.has(info.verb) || LONG_SUBRESOURCES.has(info.subresource);
}
