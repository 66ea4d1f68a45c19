/** The REST strategy of a built-in resource. */
import {
  DeclarativeStrategy,
  type KindStrategy,
  type ReleaseDifferences,
  RuleStrategy,
  type StrategyResource,
  type VersionedType,
} from "@quorate/schema";
import { kindEntryOf } from "./api-groups.ts";
import { disabledFieldRules } from "./gates/disabled-fields.ts";
import { earlierWarnings } from "./gates/earlier-warnings.ts";

/**
 * The generic strategy, extended by the rules of the resource's kind and the validation tags of `version`.
 */
export function strategyFor(
  resource: StrategyResource,
  version?: VersionedType,
  differences?: ReleaseDifferences,
): KindStrategy {
  const entry = kindEntryOf(resource);
  const rules = {
    ...entry,
    ...(differences && earlierWarnings(entry)),
    ...disabledFieldRules(resource, differences?.gatedFields),
  };
  return version ? new DeclarativeStrategy(resource, rules, version) : new RuleStrategy(resource, rules);
}
