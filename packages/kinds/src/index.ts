/** Built-in kinds by API group: validation, defaults, strategies, warnings, columns, conversion. */
export { builtinSchema } from "./builtin-schema.ts";
export { convert, isConvertible } from "./conversion/convert.ts";
export { applyDefaults } from "./defaults/apply-defaults.ts";
export {
  addAll,
  type Half,
  podResources,
  type Resources,
  raiseTo,
  resourcesIn,
  resourcesOf,
} from "./strategy/resource-lists.ts";
export { needsHealthPort, needsNodePort } from "./strategy/service-strategy.ts";
export { nameClaimTemplates } from "./strategy/stateful-set-strategy.ts";
export { policyWarnings } from "./type-check/policy-warnings.ts";
export { valueCountErrors } from "./validation/label-selector-rules.ts";
