/**
 * Validation of what policies and webhooks are matched by: operations and resources, selectors, match
 * conditions.
 */

import { PolicyExpressions } from "@quorate/cel";
import { checkPathSegment } from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import type {
  MatchCondition,
  MatchResources,
  RuleWithOperations,
} from "@quorate/schema/api/admissionregistration/v1";
import { validateLabelSelector } from "../../generic/validation.ts";
import { mayCompile, reportProblem } from "./expressions.ts";

const OPERATIONS = ["*", "CONNECT", "CREATE", "DELETE", "UPDATE"];
const CONDITIONS_MAX = 64;

/** A rule of operations, groups, versions and resources. */
export function validateRuleWithOperations(
  rule: RuleWithOperations,
  field: string,
  errors: FieldErrors,
): void {
  const { operations = [], apiVersions = [], resources = [] } = rule;
  if (operations.length === 0) errors.required(`${field}.operations`);
  if (operations.length > 1 && operations.includes("*")) {
    const text = "if '*' is present, must not specify other operations";
    errors.invalid(`${field}.operations`, operations, text);
  }
  operations.forEach((operation, index) => {
    if (!OPERATIONS.includes(operation)) {
      errors.notSupported(`${field}.operations[${index}]`, operation, OPERATIONS);
    }
  });
  for (const [key, what] of [
    ["apiGroups", "API groups"],
    ["apiVersions", "API versions"],
  ] as const) {
    const values = rule[key] ?? [];
    if (values.length === 0) errors.required(`${field}.${key}`);
    if (values.length > 1 && values.includes("*")) {
      errors.invalid(`${field}.${key}`, values, `if '*' is present, must not specify other ${what}`);
    }
  }
  apiVersions.forEach((version, index) => {
    if (version === "") errors.required(`${field}.apiVersions[${index}]`);
  });
  validateResources(resources, `${field}.resources`, errors);
  errors.oneOf(rule, "scope", field, ["*", "Cluster", "Namespaced"], { optional: true, pointer: true });
}

/** Resources and subresources, none of which may be covered by another one's `*`. */
function validateResources(resources: readonly string[], field: string, errors: FieldErrors): void {
  if (resources.length === 0) errors.required(field);
  const allOf = new Set<string>();
  const ofAll = new Set<string>();
  let isPlainLast = false;
  resources.forEach((text, index) => {
    const at = `${field}[${index}]`;
    if (text === "") {
      errors.required(at);
      return;
    }
    const slash = text.indexOf("/");
    if (slash < 0) {
      // Compat: of resources without subresources the last one counts.
      isPlainLast = text !== "*";
      return;
    }
    const [resource, subresource] = [text.slice(0, slash), text.slice(slash + 1)];
    if (allOf.has(resource)) {
      errors.invalid(at, text, `if '${resource}/*' is present, must not specify ${text}`);
    }
    if (ofAll.has(subresource)) {
      errors.invalid(at, text, `if '*/${subresource}' is present, must not specify ${text}`);
    }
    if (subresource === "*") allOf.add(resource);
    if (resource === "*") ofAll.add(subresource);
  });
  if (resources.length > 1 && resources.includes("*/*")) {
    errors.invalid(field, resources, "if '*/*' is present, must not specify other resources");
  }
  if (resources.includes("*") && isPlainLast) {
    const text = "if '*' is present, must not specify other resources without subresources";
    errors.invalid(field, resources, text);
  }
}

/** `matchConstraints` of a policy, `matchResources` of a binding. */
export function validateMatchResources(resources: MatchResources, field: string, errors: FieldErrors): void {
  errors.oneOf(resources, "matchPolicy", field, ["Equivalent", "Exact"], { pointer: true });
  for (const key of ["namespaceSelector", "objectSelector"] as const) {
    if (!resources[key]) errors.required(`${field}.${key}`);
    validateLabelSelector(resources[key], `${field}.${key}`, errors);
  }
  for (const key of ["resourceRules", "excludeResourceRules"] as const) {
    resources[key]?.forEach((rule, index) => {
      const at = `${field}.${key}[${index}]`;
      const seen = new Set<string>();
      rule.resourceNames?.forEach((name, i) => {
        errors.string(`${at}.resourceNames[${i}]`, name, checkPathSegment);
        if (seen.has(name)) errors.duplicate(`${at}.resourceNames[${i}]`, name);
        seen.add(name);
      });
      validateRuleWithOperations(rule, at, errors);
    });
  }
}

/** What match conditions may use, and which of them were there before. */
export interface ConditionOptions {
  readonly hasParams?: boolean;
  /** The minor version whose CEL libraries new expressions may use. */
  readonly minCompatibility: number;
  /** Expressions that were accepted before, perhaps by a newer server. */
  readonly stored?: ReadonlySet<string>;
}

/** `matchConditions` of a policy or a webhook. Variables are not available to them. */
export function validateMatchConditions(
  conditions: readonly MatchCondition[] | undefined,
  at: string,
  errors: FieldErrors,
  { hasParams = false, stored = new Set(), minCompatibility }: ConditionOptions,
): void {
  if (!conditions?.length) return;
  if (conditions.length > CONDITIONS_MAX) errors.tooMany(at, conditions.length, CONDITIONS_MAX);
  const options = { hasParams, hasAuthorizer: true, minCompatibility };
  const fresh = new PolicyExpressions(options);
  const newest = new PolicyExpressions({ ...options, isStored: true });
  const names = new Set<string>();
  conditions.forEach(({ name, expression: text }, index) => {
    const expression = text.trim();
    if (expression === "") errors.required(`${at}[${index}].expression`);
    else if (mayCompile(`${at}[${index}].expression`, expression, errors)) {
      const compiled = (stored.has(expression) ? newest : fresh).compileFor("condition", expression);
      reportProblem(`${at}[${index}].expression`, expression, compiled, errors);
    }
    if (name === "") errors.required(`${at}[${index}].name`);
    else errors.qualifiedName(`${at}[${index}].name`, name);
    if (name !== "" && names.has(name)) errors.duplicate(`${at}[${index}].name`, name);
    names.add(name);
  });
}

/** A mutating policy can't match deletions; `field` is the path of `resources`. */
export function validateMutatingOperations(
  resources: MatchResources | undefined,
  field: string,
  errors: FieldErrors,
): void {
  const supported = OPERATIONS.filter((operation) => operation !== "DELETE");
  for (const operation of resources?.resourceRules?.flatMap(({ operations = [] }) => operations) ?? []) {
    if (!supported.includes(operation))
      errors.notSupported(`${field}.resourceRules.operations`, operation, supported);
  }
}
