/** The strategy of a built-in resource: the generic rules, with the kind's own where it has a file. */
import type { KindRules, KindStrategy } from "@quorate/schema";
import { RuleStrategy, type StrategyResource } from "@quorate/schema";
import { rulesByKind } from "./rules-by-kind.ts";

const NO_RULES: KindRules = {};

/** The strategy of a built-in resource; `rules` are the kind's own unless the caller brings others. */
export function strategyFor(
  resource: StrategyResource,
  rules: KindRules = rulesByKind.get(`${resource.group}/${resource.kind}`) ?? NO_RULES,
): KindStrategy {
  return new RuleStrategy(resource, rules);
}
