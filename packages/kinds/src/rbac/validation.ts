/** Validation of RBAC roles and bindings. */
import { checkDns1123Subdomain, checkPathSegment, type FieldError, semanticEqual } from "@quorate/object";
import { FieldErrors, IMMUTABLE } from "@quorate/schema";
import type { ClusterRole, Role, RoleBinding, Subject } from "@quorate/schema/api/rbac/v1";
import { internalForm } from "../generic/internal-form.ts";
import { validateLabelSelector } from "../generic/validation.ts";
import { RBAC_GROUP } from "./defaults.ts";

function validateRules({ rules }: Role, isNamespaced: boolean): FieldErrors {
  const errors = new FieldErrors();
  rules?.forEach(({ verbs, apiGroups, resources, resourceNames, nonResourceURLs: urls }, index) => {
    const at = `rules[${index}]`;
    if (!verbs?.length) errors.required(`${at}.verbs`, "verbs must contain at least one value");
    if (urls?.length) {
      const reject = (detail: string) => errors.invalid(`${at}.nonResourceURLs`, urls, detail);
      if (isNamespaced) reject("namespaced rules cannot apply to non-resource URLs");
      if (apiGroups?.length || resources?.length || resourceNames?.length) {
        reject("rules cannot apply to both regular resources and non-resource URLs");
      }
      return;
    }
    if (!apiGroups?.length)
      errors.required(`${at}.apiGroups`, "resource rules must supply at least one api group");
    if (!resources?.length)
      errors.required(`${at}.resources`, "resource rules must supply at least one resource");
  });
  return errors;
}

/** Each rule has verbs, API groups and resources. */
export function validateRole(role: Role): FieldError[] {
  return validateRules(role, true).list;
}

/** Rules may name non-resource URLs instead of resources. */
export function validateClusterRole(role: ClusterRole): FieldError[] {
  const errors = validateRules(role, false);
  const field = "aggregationRule.clusterRoleSelectors";
  const selectors = role.aggregationRule?.clusterRoleSelectors ?? [];
  if (role.aggregationRule && selectors.length === 0) {
    errors.required(field, "at least one clusterRoleSelector required if aggregationRule is non-nil");
  }
  selectors.forEach((selector, index) => {
    const before = errors.list.length;
    validateLabelSelector(selector, `${field}[${index}]`, errors);
    if (errors.list.length > before) errors.invalid(`${field}[${index}]`, null, "invalid label selector.");
  });
  return errors.list;
}

/** Validates both kinds of binding. roleRef is immutable: the right to grant the role was checked on create. */
export function validateBinding(
  { roleRef, subjects }: RoleBinding,
  current: RoleBinding | undefined,
  isNamespaced: boolean,
): FieldError[] {
  const errors = new FieldErrors();
  const { apiGroup, kind, name } = roleRef;
  if (apiGroup !== RBAC_GROUP) errors.notSupported("roleRef.apiGroup", apiGroup, [RBAC_GROUP]);
  const kinds = isNamespaced ? ["Role", "ClusterRole"] : ["ClusterRole"];
  if (!kinds.includes(kind)) errors.notSupported("roleRef.kind", kind, kinds);
  errors.requiredString(roleRef, "name", "roleRef", checkPathSegment);
  subjects?.forEach((subject, index) => {
    validateSubject(subject, isNamespaced, `subjects[${index}]`, errors);
  });
  if (current && !semanticEqual(roleRef, current.roleRef)) {
    errors.invalid("roleRef", internalForm({ apiGroup, kind, name }), IMMUTABLE);
  }
  return errors.list;
}

function validateSubject(subject: Subject, isNamespaced: boolean, field: string, errors: FieldErrors): void {
  const { kind, apiGroup = "", namespace } = subject;
  const isAccount = kind === "ServiceAccount";
  errors.requiredString(subject, "name", field, isAccount ? checkDns1123Subdomain : undefined);
  if (!isAccount && kind !== "User" && kind !== "Group") {
    errors.notSupported(`${field}.kind`, kind, ["ServiceAccount", "User", "Group"]);
    return;
  }
  const expected = isAccount ? "" : RBAC_GROUP;
  if (apiGroup !== expected) errors.notSupported(`${field}.apiGroup`, apiGroup, [expected]);
  if (isAccount && !isNamespaced && !namespace) errors.required(`${field}.namespace`);
}
