/**
 * Whether one set of RBAC rules covers another, for escalation prevention. The requested rules are split into
 * single permissions (one verb on one resource of one group, for one name or all), and each must be covered
 * by one held rule.
 */
import { goQuote } from "@quorate/object";
import { HeldRules } from "./held-rules.ts";
import type { PolicyRule } from "./policy-rule.ts";

/** Bound: single permissions of one role; a role with more is rejected without a check. */
const RIGHTS_MAX = 100_000;
/** Bound: comparisons with the entries of held rules, likewise. */
const COMPARISONS_MAX = 2_000_000;
/** Bound: missing permissions that are reported. */
const REPORTED_MAX = 1_000;

const NONE: readonly string[] = [];

/** The missing permissions, one per line and sorted, for the error message; empty if all are held. */
export function missingPermissions(held: readonly PolicyRule[], wanted: readonly PolicyRule[]): string[] {
  const names = new Map<string, { readonly right: PolicyRule; readonly verbs: string[] }>();
  const others: string[] = [];
  // The rules of a role that the user is bound to are the same objects, however often it is.
  const distinct = new Set(held);
  const unknown = wanted.filter((rule) => !distinct.has(rule));
  const own = new HeldRules(relevantTo(unknown, [...distinct]));
  let rights = 0;
  for (const rule of unknown) {
    if (own.covers(rule, COMPARISONS_MAX)) continue;
    rights += countRights(rule);
    if (rights > RIGHTS_MAX) return [`{more than ${RIGHTS_MAX} single rights: grant them by several roles}`];
    for (const right of takeApart(rule)) {
      if (own.covers(right, COMPARISONS_MAX)) continue;
      if (own.comparisons > COMPARISONS_MAX)
        return ["{too many rules to compare: grant them by several roles}"];
      if (right.nonResourceURLs.length > 0) {
        others.push(rightText(right));
        continue;
      }
      const key = JSON.stringify([right.apiGroups, right.resources, right.resourceNames]);
      const known = names.get(key);
      if (known) known.verbs.push(right.verbs[0]!);
      else names.set(key, { right, verbs: [right.verbs[0]!] });
    }
  }
  const texts = [...names.values()].map(({ right, verbs }) => rightText({ ...right, verbs }));
  const all = [...new Set([...texts, ...others])].sort();
  return all.length <= REPORTED_MAX
    ? all
    : [...all.slice(0, REPORTED_MAX), `and ${all.length - REPORTED_MAX} more`];
}

/** Indexing a rule costs far more, and a user in many groups holds thousands for other API groups. */
function relevantTo(wanted: readonly PolicyRule[], held: readonly PolicyRule[]): PolicyRule[] {
  const groups = new Set(wanted.flatMap(({ apiGroups }) => apiGroups)).add("*");
  return held.filter(
    ({ apiGroups, nonResourceURLs }) =>
      nonResourceURLs.length > 0 || apiGroups.some((group) => groups.has(group)),
  );
}

function countRights({ verbs, apiGroups, resources, resourceNames, nonResourceURLs }: PolicyRule): number {
  const onResources = apiGroups.length * resources.length * Math.max(1, resourceNames.length);
  return verbs.length * (onResources + nonResourceURLs.length);
}

function* takeApart(rule: PolicyRule): IterableIterator<PolicyRule> {
  const names = rule.resourceNames.length === 0 ? [NONE] : rule.resourceNames.map((name) => [name]);
  for (const group of rule.apiGroups) {
    for (const resource of rule.resources) {
      for (const verb of rule.verbs) {
        for (const resourceNames of names) {
          const what = { apiGroups: [group], resources: [resource], resourceNames };
          yield { ...what, verbs: [verb], nonResourceURLs: NONE };
        }
      }
    }
  }
  for (const url of rule.nonResourceURLs) {
    for (const verb of rule.verbs) {
      yield { apiGroups: NONE, resources: NONE, resourceNames: NONE, verbs: [verb], nonResourceURLs: [url] };
    }
  }
}

/** `{APIGroups:["apps"], Resources:["deployments"], Verbs:["get" "list"]}` */
function rightText(right: PolicyRule): string {
  const parts: readonly (readonly [string, readonly string[]])[] = [
    ["APIGroups", right.apiGroups],
    ["Resources", right.resources],
    ["NonResourceURLs", right.nonResourceURLs],
    ["ResourceNames", right.resourceNames],
    ["Verbs", right.verbs],
  ];
  const reported = parts.filter(([, values]) => values.length > 0);
  return `{${reported.map(([name, values]) => `${name}:[${values.map(goQuote).join(" ")}]`).join(", ")}}`;
}
