/**
 * The route table of a resource, as kube-apiserver installs it. Below the group version there are:
 *
 *   [namespaces/NS/]RESOURCE                       list, watch, create, deletecollection
 *   [namespaces/NS/]RESOURCE/NAME                  get, update, patch, delete
 *   [namespaces/NS/]RESOURCE/NAME/SUBRESOURCE      the verbs of the subresource
 *   [namespaces/NS/]RESOURCE/NAME/proxy/PATH...    any method
 *   watch/[namespaces/NS/]RESOURCE[/NAME]          GET alone
 *
 * Only namespaced resources have the `namespaces/NS/` prefix; without it they can only be listed and watched.
 * Safety: a request is served only if every segment of its path has a place in this table. So the namespace,
 * name, subresource and verb that were authorized are the ones that the handler works on.
 */
import { badRequest, methodNotAllowed, notFound, resourceNotFound } from "@quorate/object";
import type { ResourceTable, SubresourceTable } from "@quorate/schema";
import type { RequestInfo } from "../request/request-info.ts";
import { findHandler, type VerbHandler } from "./verb-table.ts";

/** What serves a request. */
export interface Route {
  readonly subresource: SubresourceTable | undefined;
  readonly handler: VerbHandler;
}

const PROXY = "proxy";
const ITEM_VERBS: ReadonlySet<string> = new Set(["get", "update", "patch", "delete"]);
const COLLECTION_VERBS: ReadonlySet<string> = new Set(["list", "watch", "create", "deletecollection"]);
/** A subresource has no collection: its handlers are found by method, even where the name is empty. */
const SUBRESOURCE_VERBS: ReadonlyMap<string, string> = new Map([
  ["POST", "create"],
  ["GET", "get"],
  ["PUT", "update"],
  ["PATCH", "patch"],
  ["DELETE", "delete"],
]);

/** Bound: resources x subresources x verbs; tables of removed custom resources are collected. */
const ROUTES = new WeakMap<ResourceTable, Map<string, Route>>();

/** Throws a 404 for a path outside the table, a 405 for a wrong method, a 400 for an empty name. */
export function getRoute(resource: ResourceTable, info: RequestInfo, method: string): Route {
  if (!isInScope(resource, info)) throw resourceNotFound();
  if (info.rest.length > 0 && info.subresource !== PROXY) throw resourceNotFound();
  if (info.verbByPath) return legacyWatchRoute(resource, info, method);
  if (info.subresource !== "") return subresourceRoute(resource, info, method);
  const verbs = info.hasName ? ITEM_VERBS : COLLECTION_VERBS;
  const route = method !== "HEAD" && verbs.has(info.verb) && findRoute(resource, undefined, info.verb);
  if (!route) throw resource.verbs.some((verb) => verbs.has(verb)) ? methodNotAllowed() : resourceNotFound();
  if (resource.namespaced && info.namespace === "" && info.verb !== "list" && info.verb !== "watch") {
    throw resource.customKind === undefined ? methodNotAllowed() : resourceNotFound();
  }
  return route;
}

function isInScope(resource: ResourceTable, info: RequestInfo): boolean {
  if (!resource.namespaced) {
    if (info.hasNamespacePrefix) return false;
    // A Namespace is authorized as if it were inside itself.
    return info.namespace === "" || resource.group === "";
  }
  if (info.namespace !== "") return info.hasNamespacePrefix;
  if (info.subresource !== "" || !resource.verbs.includes("list")) return false;
  // Compat: only custom resources can be watched by name across namespaces.
  return !info.hasName || (info.verbByPath && resource.customKind !== undefined);
}

function legacyWatchRoute(resource: ResourceTable, info: RequestInfo, method: string): Route {
  const isWatch = info.verb === "watch" && info.subresource === "";
  const route = isWatch ? findRoute(resource, undefined, "watch") : undefined;
  if (route === undefined) throw resourceNotFound();
  if (method !== "GET") throw methodNotAllowed();
  return route;
}

function subresourceRoute(resource: ResourceTable, info: RequestInfo, method: string): Route {
  const subresource = resource.subresources.find(({ name }) => name === info.subresource);
  if (subresource === undefined) {
    throw resource.customKind === undefined ? resourceNotFound() : notFound(resource, info.name);
  }
  const isForwarded = subresource.name === PROXY && (method === "HEAD" || method === "OPTIONS");
  const verb = isForwarded ? "get" : SUBRESOURCE_VERBS.get(method);
  const route = verb === undefined ? undefined : findRoute(resource, subresource, verb);
  if (route === undefined) throw methodNotAllowed();
  if (!info.hasName) throw badRequest("name must be provided");
  return route;
}

function findRoute(
  resource: ResourceTable,
  subresource: SubresourceTable | undefined,
  verb: string,
): Route | undefined {
  let routes = ROUTES.get(resource);
  if (routes === undefined) {
    routes = new Map();
    ROUTES.set(resource, routes);
  }
  const key = subresource === undefined ? verb : `${subresource.name}:${verb}`;
  let route = routes.get(key);
  if (route === undefined) {
    const handler = findHandler(resource, subresource, verb);
    if (handler === undefined) return undefined;
    route = { subresource, handler };
    routes.set(key, route);
  }
  return route;
}
