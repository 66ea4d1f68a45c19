/**
 * One rule of a webhook or policy: operations, groups, versions, resources, scope, and names where it has
 * some. `*` stands for everything, `pods/*` for pods and all their subresources.
 */
import { type JsonObject, objectsIn, stringIn, stringsIn } from "@quorate/object";
import type { ResourceTable } from "@quorate/schema";

/** A rule as the API has it, read once. */
export interface ResourceRule {
  readonly operations: readonly string[];
  readonly apiGroups: readonly string[];
  readonly apiVersions: readonly string[];
  readonly resources: readonly (readonly [resource: string, subresource: string])[];
  /** `*` for both. */
  readonly scope: string;
  /** Empty: all. Only policies have some. */
  readonly resourceNames: readonly string[];
}

/** What a rule checks of a request. `name` undefined: any. */
export interface RuledRequest {
  readonly operation: string;
  readonly subresource: string;
  readonly name: string | undefined;
}

/** The rules in a field of a webhook or of matchResources. */
export function resourceRulesIn(owner: JsonObject, field: string): readonly ResourceRule[] {
  return objectsIn(owner, field).map((rule) => ({
    operations: stringsIn(rule, "operations"),
    apiGroups: stringsIn(rule, "apiGroups"),
    apiVersions: stringsIn(rule, "apiVersions"),
    resources: stringsIn(rule, "resources").map(splitResource),
    scope: stringIn(rule, "scope") || "*",
    resourceNames: stringsIn(rule, "resourceNames"),
  }));
}

function splitResource(text: string): readonly [string, string] {
  const slash = text.indexOf("/");
  return slash < 0 ? [text, ""] : [text.slice(0, slash), text.slice(slash + 1)];
}

/** Whether the rule matches the request, taken as one for `resource`. */
export function matchesRule(rule: ResourceRule, resource: ResourceTable, request: RuledRequest): boolean {
  const { operation, subresource, name } = request;
  return (
    includes(rule.operations, operation) &&
    includes(rule.apiGroups, resource.group) &&
    includes(rule.apiVersions, resource.version) &&
    rule.resources.some(
      ([own, sub]) => (own === "*" || own === resource.resource) && (sub === "*" || sub === subresource),
    ) &&
    isInScope(rule.scope, resource) &&
    (name === undefined || rule.resourceNames.length === 0 || rule.resourceNames.includes(name))
  );
}

function includes(items: readonly string[], wanted: string): boolean {
  return items.includes("*") || items.includes(wanted);
}

/** Namespaces themselves are cluster-scoped. */
function isInScope(scope: string, { namespaced }: ResourceTable): boolean {
  if (scope === "*") return true;
  return scope === (namespaced ? "Namespaced" : "Cluster");
}
