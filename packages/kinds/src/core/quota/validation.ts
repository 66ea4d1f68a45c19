/** Validation of ResourceQuotas. */
import type { FieldError } from "@quorate/object";
import { FieldErrors, IMMUTABLE } from "@quorate/schema";
import type {
  ResourceQuota,
  ResourceQuotaSpec,
  ScopedResourceSelectorRequirement,
} from "@quorate/schema/api/core/v1";
import { validateAmount, validateResourceName } from "../pod/validation/resources.ts";

const OF_PODS = ["pods", "cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"];
const OF_CLAIMS = ["persistentvolumeclaims", "requests.storage"];
const STANDARD_RESOURCES: ReadonlySet<string> = new Set([
  ...OF_PODS,
  ...OF_CLAIMS,
  ...["ephemeral-storage", "requests.ephemeral-storage", "limits.ephemeral-storage"],
  ...["resourcequotas", "replicationcontrollers", "secrets", "configmaps"],
  ...["services", "services.nodeports", "services.loadbalancers"],
]);

/** The standard resources that a quota with the scope may limit. */
const RESOURCES_BY_SCOPE: ReadonlyMap<string, readonly string[]> = new Map([
  ["BestEffort", ["pods"]],
  ["NotBestEffort", OF_PODS],
  ["Terminating", OF_PODS],
  ["NotTerminating", OF_PODS],
  ["PriorityClass", OF_PODS],
  ["CrossNamespacePodAffinity", OF_PODS],
  ["VolumeAttributesClass", OF_CLAIMS],
]);
/** An object is in the other scopes or not; these have values. */
const SCOPES_WITH_VALUES = ["PriorityClass", "VolumeAttributesClass"];
const SELECTOR = "spec.scopeSelector.matchExpressions";

function isStandard(name: string): boolean {
  return STANDARD_RESOURCES.has(name) || /^(requests\.)?hugepages-/.test(name);
}

function validateAmounts(list: Record<string, string> | undefined, field: string, errors: FieldErrors): void {
  for (const [name, amount] of Object.entries(list ?? {})) {
    const at = `${field}[${name}]`;
    validateResourceName(name, at, errors);
    if (!name.includes("/") && !isStandard(name))
      errors.invalid(at, name, "must be a standard resource for quota");
    validateAmount(name, amount, at, errors);
  }
}

/** The limits, and that the scopes fit them and each other. */
export function validateResourceQuota({ spec = {} }: ResourceQuota): FieldError[] {
  const errors = new FieldErrors();
  validateAmounts(spec.hard, "spec.hard", errors);
  const { scopes = [], scopeSelector } = spec;
  const misfits = misfitScopes(spec);
  for (const scope of scopes) {
    if (!RESOURCES_BY_SCOPE.has(scope)) errors.invalid("spec.scopes", scopes, "unsupported scope");
    if (misfits.has(scope)) errors.invalid("spec.scopes", scopes, "unsupported scope applied to resource");
  }
  if (hasConflict(scopes)) errors.invalid("spec.scopes", scopes, "conflicting scopes");
  const requirements = scopeSelector?.matchExpressions ?? [];
  const shown = {
    MatchExpressions: requirements.map(({ scopeName, operator, values = null }) => ({
      ScopeName: scopeName,
      Operator: operator,
      Values: values,
    })),
  };
  for (const requirement of requirements) {
    if (misfits.has(requirement.scopeName))
      errors.invalid(SELECTOR, shown, "unsupported scope applied to resource");
    validateRequirement(requirement, errors);
  }
  // Compat: the error shows spec.scopes, not the selector.
  if (hasConflict(requirements.map(({ scopeName }) => scopeName))) {
    errors.invalid(SELECTOR, spec.scopes ?? null, "conflicting scopes");
  }
  return errors.list;
}

/** The scopes that can't apply to one of the quota's resources. */
function misfitScopes({ hard = {} }: ResourceQuotaSpec): Set<string> {
  const names = Object.keys(hard).filter(isStandard);
  const misfits = [...RESOURCES_BY_SCOPE].filter(([, allowed]) =>
    names.some((name) => !allowed.includes(name)),
  );
  return new Set(misfits.map(([scope]) => scope));
}

function hasConflict(scopes: readonly string[]): boolean {
  return ["BestEffort", "Terminating"].some(
    (scope) => scopes.includes(scope) && scopes.includes(`Not${scope}`),
  );
}

/** Compat: field errors name the list, not the place in it. */
function validateRequirement(
  { scopeName, operator, values = [] }: ScopedResourceSelectorRequirement,
  errors: FieldErrors,
): void {
  if (!RESOURCES_BY_SCOPE.has(scopeName))
    errors.invalid(`${SELECTOR}.scopeName`, scopeName, "unsupported scope");
  else if (!SCOPES_WITH_VALUES.includes(scopeName) && operator !== "Exists") {
    const names = "Terminating, NotTerminating, BestEffort, NotBestEffort or CrossNamespacePodAffinity";
    const constants = names.replaceAll(/\b(?=[A-Z])/g, "ResourceQuotaScope");
    const text = `must be 'Exists' when scope is any of ${constants}`;
    errors.invalid(`${SELECTOR}.operator`, operator, text);
  }
  if (operator === "In" || operator === "NotIn") {
    const text = "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
    if (values.length === 0) errors.required(`${SELECTOR}.values`, text);
  } else if (operator === "Exists" || operator === "DoesNotExist") {
    const text = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
    if (values.length > 0) errors.invalid(`${SELECTOR}.values`, values, text);
  } else errors.invalid(`${SELECTOR}.operator`, operator, "not a valid selector operator");
}

/** As on create; the set of scopes is immutable. */
export function validateResourceQuotaUpdate(next: ResourceQuota, current: ResourceQuota): FieldError[] {
  const errors = new FieldErrors();
  const [scopes, before] = [new Set(next.spec?.scopes), new Set(current.spec?.scopes)];
  if (scopes.size !== before.size || [...scopes].some((scope) => !before.has(scope))) {
    errors.invalid("spec.scopes", next.spec?.scopes ?? null, IMMUTABLE);
  }
  return [...validateResourceQuota(next), ...errors.list];
}

/** Validates the resource names and quantities of status.hard and status.used. */
export function validateResourceQuotaStatus({ status }: ResourceQuota): FieldError[] {
  const errors = new FieldErrors();
  validateAmounts(status?.hard, "status.hard", errors);
  validateAmounts(status?.used, "status.used", errors);
  return errors.list;
}
