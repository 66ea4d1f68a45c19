/** Warnings of webhook configurations and admission policies. */
import type { KubernetesObject } from "@quorate/object";
import type { StrategyContext } from "@quorate/schema";
import type {
  MutatingWebhookConfiguration,
  RuleWithOperations,
} from "@quorate/schema/api/admissionregistration/v1";
import { checkStaticSuffix } from "./validation/static-suffix.ts";

/** Webhooks are never called for these. */
const EXCLUDED: ReadonlyMap<string, readonly string[]> = new Map([
  ["authentication.k8s.io", ["selfsubjectreviews", "tokenreviews"]],
  [
    "authorization.k8s.io",
    [
      "localsubjectaccessreviews",
      "selfsubjectaccessreviews",
      "selfsubjectrulesreviews",
      "subjectaccessreviews",
    ],
  ],
]);

/** Warns of a reserved name where validation accepts it: on update, or with the feature gate off. */
export function staticSuffixWarnings(
  { metadata }: KubernetesObject,
  _current: unknown,
  { gates }: StrategyContext,
): string[] {
  if (!gates.hasChange("StaticSuffixWarning")) return [];
  return checkStaticSuffix(metadata.name ?? "").map((why) => `metadata.name: ${why}`);
}

/** Warnings of a mutating or validating configuration. */
export function webhookWarnings(
  configuration: MutatingWebhookConfiguration,
  _current: unknown,
  context: StrategyContext,
): string[] {
  const found = staticSuffixWarnings(configuration, undefined, context);
  if (!context.gates.isEnabled("ExcludeAdmissionWebhookVirtualResources")) return found;
  const why = "is excluded from admission webhooks; this rule will have no effect";
  return found.concat(
    (configuration.webhooks ?? []).flatMap(({ rules = [] }, i) =>
      rules.flatMap((rule, j) =>
        excludedBy(rule).map((name) => `webhooks[${i}].rules[${j}]: ${name} ${why}`),
      ),
    ),
  );
}

/** The excluded resources that a rule names, in its order. */
function excludedBy({ apiGroups = [], resources = [] }: RuleWithOperations): string[] {
  if (resources.includes("*")) return [];
  return [...new Set(apiGroups)].flatMap((group) => {
    const excluded = EXCLUDED.get(group);
    if (!excluded) return [];
    return [...new Set(resources)].filter((one) => excluded.includes(one)).map((one) => `${one}.${group}`);
  });
}
