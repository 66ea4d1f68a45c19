/**
 * Matches requests against FlowSchemas, by kube-apiserver's rules. This is on the path of every request, so
 * as much as possible is precomputed.
 */
import type { FlowRule, FlowSchema, FlowSubject, PathRule, ResourceRule } from "./configuration.ts";

/** The user of a request. */
export interface FlowUser {
  readonly name: string;
  readonly groups: readonly string[];
}

/** The attributes of a request. */
export interface FlowAttributes {
  readonly isResource: boolean;
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly path: string;
}

const ACCOUNT_PREFIX = "system:serviceaccount:";

/** `*` is a wildcard only as the sole item, as validation requires. */
function isEvery(names: readonly string[]): boolean {
  return names.length === 1 && names[0] === "*";
}

function holds(names: readonly string[], name: string): boolean {
  return isEvery(names) || names.includes(name);
}

/** Whether the subject matches the user. */
function isSubject(subject: FlowSubject, user: FlowUser): boolean {
  const { name } = subject;
  if (subject.kind !== "ServiceAccount") {
    return name === "*" || (subject.kind === "User" ? name === user.name : user.groups.includes(name));
  }
  const prefix = `${ACCOUNT_PREFIX}${subject.namespace}:`;
  return name === "*" ? user.name.startsWith(prefix) : user.name === prefix + name;
}

/** Whether a rule matches a resource request. */
function matchesResource(rule: ResourceRule, wanted: FlowAttributes): boolean {
  const { resource, subresource, namespace } = wanted;
  return (
    holds(rule.verbs, wanted.verb) &&
    (isEvery(rule.resources) ||
      rule.resources.includes(subresource === "" ? resource : `${resource}/${subresource}`)) &&
    holds(rule.apiGroups, wanted.group) &&
    (namespace === "" ? rule.clusterScope : holds(rule.namespaces, namespace))
  );
}

/** Whether a rule matches a non-resource request. */
function matchesPath({ verbs, paths }: PathRule, { verb, path }: FlowAttributes): boolean {
  return holds(verbs, verb) && paths.some((one) => one === "*" || one === path || isBelow(path, one));
}

function isBelow(path: string, pattern: string): boolean {
  const prefix = pattern.endsWith("*") ? pattern.slice(0, -1) : pattern;
  return path.startsWith(prefix.endsWith("/") ? prefix : `${prefix}/`);
}

/** The rules of a FlowSchema whose subjects match a user. */
export function rulesFor({ rules }: FlowSchema, user: FlowUser): readonly FlowRule[] {
  return rules.filter(({ subjects }) => subjects.some((subject) => isSubject(subject, user)));
}

/** Whether one of the rules, whose subjects already match, matches the request. */
export function matchesAnyRule(rules: readonly FlowRule[], wanted: FlowAttributes): boolean {
  for (const { resourceRules, pathRules } of rules) {
    if (wanted.isResource) {
      for (const rule of resourceRules) if (matchesResource(rule, wanted)) return true;
    } else for (const rule of pathRules) if (matchesPath(rule, wanted)) return true;
  }
  return false;
}

/** Whether a FlowSchema matches a request. */
export function matchesSchema(schema: FlowSchema, user: FlowUser, wanted: FlowAttributes): boolean {
  return matchesAnyRule(rulesFor(schema, user), wanted);
}

/** The order in which schemas are tried. */
export function byPrecedence(a: FlowSchema, b: FlowSchema): number {
  if (a.precedence !== b.precedence) return a.precedence - b.precedence;
  return a.name < b.name ? -1 : a.name > b.name ? 1 : 0;
}

/** Explains why a FlowSchema does not match a request; "" if it matches. */
export function whyNotMatched(schema: FlowSchema, user: FlowUser, wanted: FlowAttributes): string {
  if (matchesSchema(schema, user, wanted)) return "";
  const ofUser = rulesFor(schema, user);
  if (ofUser.length === 0) return "does not match this user";
  const rules = ofUser.flatMap((rule): readonly { readonly verbs: readonly string[] }[] =>
    wanted.isResource ? rule.resourceRules : rule.pathRules,
  );
  if (rules.length === 0) return wanted.isResource ? "does not match resources" : "matches resources only";
  if (!rules.some(({ verbs }) => holds(verbs, wanted.verb))) return `does not match ${wanted.verb}`;
  return wanted.isResource ? "does not match this resource there" : "does not match this path";
}
