/**
 * Which requests a webhook, a policy or a policy's binding applies to, read once from its object: rules,
 * exclusions, matchPolicy, selectors. `RequestMatcher` evaluates requests by it.
 */
import {
  type GroupVersionKind,
  type JsonObject,
  type LabelSelector,
  type LabelSelectorSpec,
  labelSelectorFrom,
  objectIn,
  stringIn,
} from "@quorate/object";
import type { ResourceTable } from "@quorate/schema";
import { type ResourceRule, resourceRulesIn } from "./resource-rule.ts";

/** Immutable; the matcher caches results by its identity. */
export interface MatchCriteria {
  readonly rules: readonly ResourceRule[];
  /** Empty rules match every request for policies, and none for webhooks. */
  readonly isOpen: boolean;
  readonly excluded: readonly ResourceRule[];
  /** matchPolicy Exact: other versions of a resource are other resources. */
  readonly isExact: boolean;
  readonly namespaceSelector: LabelSelector;
  readonly objectSelector: LabelSelector;
}

/** The resource that matched: the request's own, or an equivalent one that a rule names. */
export interface MatchedResource {
  readonly resource: ResourceTable;
  /** Of the body: that of the resource, or of a subresource with a kind of its own. */
  readonly kind: GroupVersionKind;
}

/** Of an entry of `webhooks`. */
export function webhookCriteria(webhook: JsonObject): MatchCriteria {
  return { ...selectorsOf(webhook), rules: resourceRulesIn(webhook, "rules"), isOpen: false, excluded: [] };
}

/** Of a policy's `matchConstraints` or a binding's `matchResources`; absent: every request. */
export function policyCriteria(matchResources: JsonObject | undefined): MatchCriteria {
  const given = matchResources ?? {};
  return {
    ...selectorsOf(given),
    rules: resourceRulesIn(given, "resourceRules"),
    isOpen: true,
    excluded: resourceRulesIn(given, "excludeResourceRules"),
  };
}

function selectorsOf(
  owner: JsonObject,
): Pick<MatchCriteria, "isExact" | "namespaceSelector" | "objectSelector"> {
  const selector = (field: string) => labelSelectorFrom(objectIn(owner, field) as LabelSelectorSpec);
  return {
    isExact: stringIn(owner, "matchPolicy") === "Exact",
    namespaceSelector: selector("namespaceSelector"),
    objectSelector: selector("objectSelector"),
  };
}
