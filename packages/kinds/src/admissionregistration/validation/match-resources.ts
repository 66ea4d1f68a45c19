/**
 * Validation of what policies and webhooks are matched by: operations and resources, selectors, match
 * conditions.
 */

import { PolicyExpressions } from "@quorate/cel";
import {
  checkPathSegment,
  hasField,
  type JsonObject,
  JsonSet,
  objectIn,
  objectsIn,
  stringIn,
  stringsIn,
} from "@quorate/object";
import type { FieldErrors } from "@quorate/schema";
import { validateSelectorIn } from "../../generic/validation.ts";
import { mayCompile, reportProblem } from "./expressions.ts";

const OPERATIONS = ["*", "CONNECT", "CREATE", "DELETE", "UPDATE"];
const CONDITIONS_MAX = 64;

/** A rule of operations, groups, versions and resources. */
export function validateRuleWithOperations(rule: JsonObject, field: string, errors: FieldErrors): void {
  const operations = stringsIn(rule, "operations");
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
    const values = stringsIn(rule, key);
    if (values.length === 0) errors.required(`${field}.${key}`);
    if (values.length > 1 && values.includes("*")) {
      errors.invalid(`${field}.${key}`, values, `if '*' is present, must not specify other ${what}`);
    }
  }
  stringsIn(rule, "apiVersions").forEach((version, index) => {
    if (version === "") errors.required(`${field}.apiVersions[${index}]`);
  });
  validateResources(stringsIn(rule, "resources"), `${field}.resources`, errors);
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
export function validateMatchResources(resources: JsonObject, field: string, errors: FieldErrors): void {
  errors.oneOf(resources, "matchPolicy", field, ["Equivalent", "Exact"], { pointer: true });
  for (const key of ["namespaceSelector", "objectSelector"]) {
    if (!hasField(resources, key)) errors.required(`${field}.${key}`);
    validateSelectorIn(resources, key, field, errors);
  }
  for (const key of ["resourceRules", "excludeResourceRules"]) {
    objectsIn(resources, key).forEach((rule, index) => {
      const at = `${field}.${key}[${index}]`;
      const names = stringsIn(rule, "resourceNames");
      const seen = new JsonSet();
      names.forEach((name, i) => {
        errors.string(`${at}.resourceNames[${i}]`, name, checkPathSegment);
        if (!seen.add(name)) errors.duplicate(`${at}.resourceNames[${i}]`, name);
      });
      validateRuleWithOperations(rule, at, errors);
    });
  }
}

/** What match conditions may use, and which of them were there before. */
export interface ConditionOptions {
  readonly hasParams?: boolean;
  /** Expressions that were accepted before, perhaps by a newer server. */
  readonly stored?: ReadonlySet<string>;
}

/** `matchConditions` of a policy or a webhook. Variables are not available to them. */
export function validateMatchConditions(
  holder: JsonObject,
  field: string,
  errors: FieldErrors,
  { hasParams = false, stored = new Set() }: ConditionOptions = {},
): void {
  const conditions = objectsIn(holder, "matchConditions");
  if (conditions.length === 0) return;
  const at = `${field}.matchConditions`;
  if (conditions.length > CONDITIONS_MAX) errors.tooMany(at, conditions.length, CONDITIONS_MAX);
  const options = { hasParams, hasAuthorizer: true };
  const fresh = new PolicyExpressions(options);
  const newest = new PolicyExpressions({ ...options, isStored: true });
  const names = new Set<string>();
  conditions.forEach((condition, index) => {
    const text = stringIn(condition, "expression");
    const expression = text.trim();
    if (expression === "") errors.required(`${at}[${index}].expression`);
    else if (mayCompile(`${at}[${index}].expression`, expression, errors)) {
      const compiled = (stored.has(text) ? newest : fresh).compileFor("condition", expression);
      reportProblem(`${at}[${index}].expression`, expression, compiled, errors);
    }
    const name = stringIn(condition, "name");
    if (name === "") errors.required(`${at}[${index}].name`);
    else errors.qualifiedName(`${at}[${index}].name`, name);
    if (name !== "" && names.has(name)) errors.duplicate(`${at}[${index}].name`, name);
    names.add(name);
  });
}

/** `paramRef` of a binding, where there is one. */
export function validateParamRef(spec: JsonObject, field: string, errors: FieldErrors): void {
  if (!hasField(spec, "paramRef")) return;
  const ref = objectIn(spec, "paramRef");
  const at = `${field}.paramRef`;
  const name = stringIn(ref, "name");
  const isSelected = hasField(ref, "selector");
  const exclusive = "name and selector are mutually exclusive";
  if (name !== "") {
    errors.string(`${at}.name`, name, checkPathSegment);
    if (isSelected) errors.forbidden(`${at}.name`, exclusive);
  }
  validateSelectorIn(ref, "selector", at, errors);
  if (isSelected && name !== "") errors.forbidden(`${at}.selector`, exclusive);
  if (!isSelected && name === "") errors.required(at, "one of name or selector must be specified");
  errors.oneOf(ref, "parameterNotFoundAction", at, ["Deny", "Allow"]);
}
