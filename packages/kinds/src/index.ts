/** Built-in kinds by API group: validation, defaults, strategies, warnings, columns, conversion. */

export { loadReleaseDifferences } from "@quorate/schema";
export { policyWarnings } from "./admissionregistration/type-checking/policy-warnings.ts";
export { applyDefaults } from "./apply-defaults.ts";
export { nameClaimTemplates } from "./apps/strategy.ts";
export { builtinSchema } from "./builtin-schema.ts";
export { convert, isConvertible } from "./convert.ts";
export { dropInitContainerAnnotations } from "./core/pod/annotations.ts";
export {
  addAll,
  containerResources,
  excessOver,
  type Half,
  podResources,
  type Resources,
  raiseTo,
  resourcesIn,
  resourcesOf,
} from "./core/pod/resource-lists.ts";
export { clusterIpErrors } from "./core/service/cluster-ip-validation.ts";
export { allocatesNodePorts, isHeadless, needsHealthPort, needsNodePort } from "./core/service/traits.ts";
export { valueCountErrors } from "./generic/validation.ts";
export { readOldVersion } from "./stored/read-old-version.ts";
