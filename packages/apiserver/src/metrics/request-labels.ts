/**
 * The labels of a request in kube-apiserver's request metrics. Only served resources and known paths and
 * methods become labels: arbitrary ones would give unbounded cardinality.
 */
import { lookupTable } from "@quorate/base";
import type { Exchange } from "../exchange.ts";
import { isLongRunning } from "../request/request-info.ts";

/** In the order in which they are served. */
export type RequestLabels = Readonly<
  Record<"verb" | "group" | "version" | "resource" | "subresource" | "scope" | "component", string>
>;

/** By the verb of the RequestInfo, which for a non-resource path is the method in lower case. */
const VERBS: Readonly<Record<string, string>> = lookupTable({
  get: "GET",
  head: "GET",
  list: "LIST",
  watch: "WATCH",
  create: "POST",
  post: "POST",
  update: "PUT",
  put: "PUT",
  patch: "PATCH",
  delete: "DELETE",
  deletecollection: "DELETE",
});
const PROBES: ReadonlySet<string> = new Set(["/healthz", "/livez", "/readyz"]);

/** Whether the request names a served resource, and one of its subresources or none. */
export function isServedResource({ info, resource }: Exchange): boolean {
  if (resource === undefined) return false;
  return info.subresource === "" || resource.subresources.some(({ name }) => name === info.subresource);
}

/** The label `verb`. */
export function verbOf({ info, headers }: Exchange): string {
  if (info.verb === "patch" && headers["content-type"]?.startsWith("application/apply-patch+"))
    return "APPLY";
  if (info.isResource && info.verb !== "watch" && isLongRunning(info)) return "CONNECT";
  return VERBS[info.verb] ?? "other";
}

/** The label `scope` of a served resource. */
export function scopeOf({ info }: Exchange): string {
  if (info.hasName || info.verb === "create") return "resource";
  return info.namespace === "" ? "cluster" : "namespace";
}

/** The label `subresource` of a request that names no served resource. */
export function pathLabelOf({ path }: Exchange): string {
  if (PROBES.has(path)) return path;
  if (path === "/openapi/v3") return "openapi/v3";
  return path.startsWith("/openapi/v3/") ? "openapi/v3/" : "";
}

/** The label `dry_run`. */
export function dryRunOf({ query }: Exchange): string {
  if (!query.has("dryRun")) return "";
  return query.text1("dryRun") === "All" ? "All" : "invalid";
}

/** All labels but `dry_run` and `code`. */
export function labelsOf(exchange: Exchange): RequestLabels {
  const verb = verbOf(exchange);
  if (isServedResource(exchange)) {
    const { group, version, resource, subresource } = exchange.info;
    return { verb, group, version, resource, subresource, scope: scopeOf(exchange), component: "apiserver" };
  }
  const subresource = pathLabelOf(exchange);
  const component = subresource === "" ? "apiserver" : "";
  return { verb, group: "", version: "", resource: "", subresource, scope: "", component };
}
