/**
 * One rule of a Role or ClusterRole, and what it allows: kube-apiserver's matching of verbs, groups,
 * resources (`pods/log`, `*`, `*` + `/scale`), names and paths.
 */
import { type KubernetesObject, objectsIn, stringsIn } from "@quorate/object";
import type { AccessAttributes } from "../authorizer.ts";

/** rbac.authorization.k8s.io/v1 PolicyRule; absent lists are empty. */
export interface PolicyRule {
  readonly verbs: readonly string[];
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames: readonly string[];
  readonly nonResourceURLs: readonly string[];
}

/** The rules of a role, in their order. */
export function rulesOfRole(role: KubernetesObject): PolicyRule[] {
  return objectsIn(role, "rules").map((rule) => ({
    verbs: stringsIn(rule, "verbs"),
    apiGroups: stringsIn(rule, "apiGroups"),
    resources: stringsIn(rule, "resources"),
    resourceNames: stringsIn(rule, "resourceNames"),
    nonResourceURLs: stringsIn(rule, "nonResourceURLs"),
  }));
}

/** Whether the rule by itself lets the request through. */
export function ruleAllows(rule: PolicyRule, wanted: AccessAttributes): boolean {
  if (!hasOrAll(rule.verbs, wanted.verb)) return false;
  if (!wanted.isResource) return rule.nonResourceURLs.some((url) => urlCovers(url, wanted.path));
  return (
    hasOrAll(rule.apiGroups, wanted.group) &&
    matchesResource(rule.resources, wanted.resource, wanted.subresource) &&
    (rule.resourceNames.length === 0 || rule.resourceNames.includes(wanted.name))
  );
}

/** Whether a list names the value, or everything. */
function hasOrAll(list: readonly string[], value: string): boolean {
  for (const one of list) if (one === value || one === "*") return true;
  return false;
}

/** Whether a path of a rule covers another: `/logs/*` covers `/logs/a` and `/logs/b/*`. */
export function urlCovers(url: string, path: string): boolean {
  if (!url.endsWith("*")) return url === path;
  let end = url.length;
  while (url[end - 1] === "*") end--;
  return path.startsWith(url.slice(0, end));
}

function matchesResource(listed: readonly string[], resource: string, subresource: string): boolean {
  if (subresource === "") return hasOrAll(listed, resource);
  for (const one of listed) {
    if (one === "*") return true;
    const slash = one.length - subresource.length - 1;
    if (slash < 1 || one[slash] !== "/" || !one.endsWith(subresource)) continue;
    if (one.startsWith("*/") ? slash === 1 : slash === resource.length && one.startsWith(resource))
      return true;
  }
  return false;
}
