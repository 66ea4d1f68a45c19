/** The REST strategy of a built-in resource. */
import { type KindStrategy, RuleStrategy, type StrategyResource } from "@quorate/schema";
import { kindEntryOf } from "./api-groups.ts";

/** The generic strategy, extended by the rules of the resource's kind. */
export function strategyFor(resource: StrategyResource): KindStrategy {
  return new RuleStrategy(resource, kindEntryOf(resource));
}
