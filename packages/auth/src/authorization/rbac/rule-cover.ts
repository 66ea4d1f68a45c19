/**
 * Whether somebody who holds some rules holds others too: what a user may grant is what the user has. Rules
 * that are asked for are taken apart into single rights (one verb on one resource of one group, of one name
 * or of all), and each has to be held by one rule.
 */
import { goQuote } from "@quorate/object";
import { HeldRules } from "./held-rules.ts";
import type { PolicyRule } from "./policy-rule.ts";

/** Bound: rights that one role may fall apart into before it is refused unlooked at. */
const RIGHTS_MAX = 100_000;
/** Bound: comparisons with the entries of held rules, likewise. */
const COMPARISONS_MAX = 2_000_000;
/** Bound: missing rights that are told. */
const TOLD_MAX = 1_000;

const NONE: readonly string[] = [];

/** What is missing, a line each and sorted, as an error message tells it; empty where all is held. */
export function missingRights(held: readonly PolicyRule[], wanted: readonly PolicyRule[]): string[] {
  const names = new Map<string, { readonly right: PolicyRule; readonly verbs: string[] }>();
  const others: string[] = [];
  const own = new HeldRules(held);
  let rights = 0;
  for (const rule of wanted) {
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
  return all.length <= TOLD_MAX ? all : [...all.slice(0, TOLD_MAX), `and ${all.length - TOLD_MAX} more`];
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
  const told = parts.filter(([, values]) => values.length > 0);
  return `{${told.map(([name, values]) => `${name}:[${values.map(goQuote).join(" ")}]`).join(", ")}}`;
}
